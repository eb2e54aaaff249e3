/** Removes the registrations of nodes that do not come back. */
import { unregisterBrokerApi } from '@millrace/protocol/messages/unregister-broker';
import { unregisterControllerApi } from '@millrace/protocol/messages/unregister-controller';
import { sendToController, throwIfError, type AdminContext } from './admin-context.js';

export async function unregisterBroker(context: AdminContext, brokerId: number): Promise<void> {
  const response = await sendToController(context, unregisterBrokerApi, { brokerId }, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, `unregistering broker ${brokerId}`, response.errorMessage);
}

export async function unregisterController(context: AdminContext, controllerId: number): Promise<void> {
  const response = await sendToController(context, unregisterControllerApi, { controllerId }, ({ errorCode }) => [errorCode]);
  throwIfError(response.errorCode, `unregistering controller ${controllerId}`, response.errorMessage);
}
