/** Removes the registrations of nodes that do not come back. */
import { api, type Api } from '@millrace/network-client';
import {
  unregisterBrokerRequest,
  unregisterBrokerResponse,
  type UnregisterBrokerRequest,
  type UnregisterBrokerResponse,
} from '@millrace/protocol/messages/unregister-broker';
import {
  unregisterControllerRequest,
  unregisterControllerResponse,
  type UnregisterControllerRequest,
  type UnregisterControllerResponse,
} from '@millrace/protocol/messages/unregister-controller';
import { sendToController, throwIfError, type AdminContext } from './admin-context.js';

const unregisterBrokerApi: Api<UnregisterBrokerRequest, UnregisterBrokerResponse> = api(unregisterBrokerRequest, unregisterBrokerResponse, {
  keepsBytes: false,
});
const unregisterControllerApi: Api<UnregisterControllerRequest, UnregisterControllerResponse> = api(
  unregisterControllerRequest,
  unregisterControllerResponse,
  { keepsBytes: false },
);

export async function unregisterBroker(context: AdminContext, brokerId: number): Promise<void> {
  const response = await sendToController(context, unregisterBrokerApi, { brokerId }, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, `unregistering broker ${brokerId}`, response.errorMessage);
}

export async function unregisterController(context: AdminContext, controllerId: number): Promise<void> {
  const response = await sendToController(context, unregisterControllerApi, { controllerId }, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, `unregistering controller ${controllerId}`, response.errorMessage);
}
