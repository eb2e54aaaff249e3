import { QueryClient, QueryClientProvider } from '@tanstack/react-query';
import { createRoot } from 'react-dom/client';
import 'uplot/dist/uPlot.min.css';
import './style.css';
import { App } from './app.js';
import { applyTheme } from './theme.js';
import { Toasts } from './toasts.js';

applyTheme();

const queries = new QueryClient({
  defaultOptions: {
    // Figures are live. A page that is in the background waits until somebody looks.
    // By default, an offline browser would keep its requests for later, although it can reach a console on its own machine.
    queries: { refetchInterval: 3_000, retry: false, staleTime: 1_000, networkMode: 'always' },
    mutations: { networkMode: 'always' },
  },
});

createRoot(document.getElementById('console')!).render(
  <QueryClientProvider client={queries}>
    <Toasts>
      <App />
    </Toasts>
  </QueryClientProvider>,
);
