/** Short notes about what was done. */
import { Toast } from '@base-ui/react/toast';
import type { ReactNode } from 'react';

export function Toasts({ children }: { children: ReactNode }) {
  return (
    <Toast.Provider timeout={5_000} limit={Infinity}>
      {children}
      <Toast.Portal>
        <Toast.Viewport className="toasts">
          <Notes />
        </Toast.Viewport>
      </Toast.Portal>
    </Toast.Provider>
  );
}

function Notes() {
  const { toasts } = Toast.useToastManager();
  return toasts.map((toast) => (
    <Toast.Root key={toast.id} toast={toast} className={`toast ${toast.type ?? ''}`}>
      <Toast.Title />
      {toast.description !== undefined && (
        <>
          <Toast.Description />
          <Toast.Close className="text-button">Dismiss</Toast.Close>
        </>
      )}
    </Toast.Root>
  ));
}

/** A note with a description stays until it is dismissed. */
export function useToast(): (text: string, type?: 'error', description?: string) => void {
  const { add } = Toast.useToastManager();
  return (text, type, description) =>
    void add({ title: text, ...(type !== undefined && { type }), ...(description !== undefined && { description, timeout: 0 }) });
}
