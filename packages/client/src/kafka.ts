/** One place for the options that all clients of an application share. */
import { Admin, type AdminOptions } from '@millrace/admin';
import { checkOptions, refuseKafkajsOptions } from '@millrace/config/options';
import { Consumer, ShareConsumer, type ConsumerOptions, type ShareConsumerOptions } from '@millrace/consumer';
import { clientOptionTable, clientSettings, type ClientOptions, type Health, type HealthOptions } from '@millrace/network-client';
import { Producer, type Data, type ProducerOptions } from '@millrace/producer';
import { kafkajsOptions } from './kafkajs-options.js';

/** The options that say where the cluster is. `Kafka` has them already. */
type Address = 'bootstrapServers' | 'brokers';

/** Makes producers, consumers and admin clients that share an address, a client id, a logger and time-outs. */
export class Kafka {
  readonly #options: ClientOptions;

  /** Opens no connection. @throws TypeError or RangeError naming the option that is wrong */
  constructor(options: ClientOptions) {
    refuseKafkajsOptions('new Kafka()', options, kafkajsOptions);
    checkOptions('new Kafka()', options, clientOptionTable);
    clientSettings(options, 'millrace');
    this.#options = options;
  }

  /** Makes a producer. Its own options replace those of this object. @throws TypeError or RangeError naming the option that is wrong */
  producer<K = Data, V = Data>(options: Omit<ProducerOptions<K, V>, Address> = {}): Producer<K, V> {
    refuseKafkajsOptions('producer()', options, kafkajsOptions);
    return new Producer<K, V>({ ...this.#options, ...options });
  }

  /** Makes a consumer, with `groupId` as a member of that group. Its own options replace those of this object. @throws TypeError or RangeError */
  consumer(options: Omit<ConsumerOptions, Address> = {}): Consumer {
    refuseKafkajsOptions('consumer()', options, kafkajsOptions);
    return new Consumer({ ...this.#options, ...options });
  }

  /** Makes a member of a share group. Its own options replace those of this object. @throws TypeError or RangeError */
  shareConsumer(options: Omit<ShareConsumerOptions, Address>): ShareConsumer {
    refuseKafkajsOptions('shareConsumer()', options, kafkajsOptions);
    return new ShareConsumer({ ...this.#options, ...options });
  }

  /** Makes an admin client. Its own options replace those of this object. @throws TypeError or RangeError naming the option that is wrong */
  admin(options: Omit<AdminOptions, Address | 'bootstrapControllers'> = {}): Admin {
    refuseKafkajsOptions('admin()', options, kafkajsOptions);
    return new Admin({ ...this.#options, ...options });
  }

  /** Whether a broker responds over a new connection. Resolves also if not. Each client has a `health` of its own, which says more. */
  async health(options?: HealthOptions): Promise<Health> {
    const admin = this.admin();
    try {
      return await admin.health(options);
    } finally {
      await admin.close();
    }
  }
}
