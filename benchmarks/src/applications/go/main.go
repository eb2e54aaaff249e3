// The application with franz-go. application.ts describes jobs and results.
package main

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/rand"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type job struct {
	Broker, Topic, Codec, Truststore                                     string
	Producers, Consumers, Rate, WarmupMs, DurationMs, Backlog, MaxUnread int64
}

type run struct {
	job
	ctx                                        context.Context
	fail                                       context.CancelCauseFunc
	assigned, acknowledged, read, measuredFrom atomic.Int64
	isStopping                                 atomic.Bool
	lock                                       sync.Mutex
	latencies                                  []float64
}

var values [512][]byte

var codecs = map[string]kgo.CompressionCodec{
	"none": kgo.NoCompression(), "snappy": kgo.SnappyCompression(), "lz4": kgo.Lz4Compression(), "zstd": kgo.ZstdCompression(),
}

func main() {
	for index := range values {
		var text []byte
		for len(text) < 1024 {
			text = fmt.Appendf(text, `{"customer":%d,"article":"a-%d","state":"paid"},`, rand.Intn(1e6), rand.Intn(1e6))
		}
		values[index] = text[:1024]
	}
	for jobs := json.NewDecoder(os.Stdin); ; {
		r := &run{}
		if jobs.Decode(&r.job) != nil {
			return
		}
		if result, err := r.result(); err != nil {
			fmt.Println("failed with", err)
		} else {
			json.NewEncoder(os.Stdout).Encode(result)
		}
	}
}

func (r *run) result() (map[string]any, error) {
	if r.Truststore != "" || r.Producers == 0 || r.Consumers == 0 {
		return nil, errors.New("a job that has TLS, no producers or no consumers")
	}
	r.ctx, r.fail = context.WithCancelCause(context.Background())
	r.measuredFrom.Store(math.MaxInt64)
	var producers, consumers sync.WaitGroup
	defer consumers.Wait()
	defer r.fail(nil)
	for range r.Consumers {
		consumers.Go(r.consume)
	}
	r.until(func() bool { return r.assigned.Load() == r.Consumers && r.unread() <= 0 })
	for range r.Producers {
		producers.Go(r.produce)
	}
	time.Sleep(time.Duration(r.WarmupMs) * time.Millisecond)
	fmt.Println("edge")
	began, acknowledged, read := time.Now(), r.acknowledged.Load(), r.read.Load()
	r.measuredFrom.Store(began.UnixNano())
	time.Sleep(time.Duration(r.DurationMs) * time.Millisecond)
	fmt.Println("edge")
	elapsedMs, records := time.Since(began).Seconds()*1000, min(r.acknowledged.Load()-acknowledged, r.read.Load()-read)
	r.isStopping.Store(true)
	producers.Wait()
	r.until(func() bool { return r.unread() <= 0 })
	return map[string]any{
		"records": records, "elapsedMs": elapsedMs, "acknowledged": r.acknowledged.Load(), "p50": r.percentile(0.5), "p99": r.percentile(0.99),
	}, context.Cause(r.ctx)
}

// The sizes of batches and requests keep franz-go's defaults, which are much larger than those of the other clients.
func (r *run) produce() {
	client := r.connect(kgo.ProducerLinger(5*time.Millisecond), kgo.ProducerBatchCompression(codecs[r.Codec]), kgo.RecordDeliveryTimeout(2*time.Minute))
	defer client.Close()
	onResponse := func(_ *kgo.Record, err error) {
		if err != nil {
			r.fail(err)
		} else {
			r.acknowledged.Add(1)
		}
	}
	began := time.Now()
	for sent := int64(0); !r.isStopping.Load(); sent++ {
		due := time.Now()
		if r.Rate > 0 {
			due = began.Add(time.Duration(sent * r.Producers * 1e9 / r.Rate))
			time.Sleep(time.Until(due))
		}
		for r.unread() > r.MaxUnread && !r.isStopping.Load() {
			time.Sleep(time.Millisecond)
		}
		key := binary.BigEndian.AppendUint64(nil, uint64(due.UnixNano()))
		client.Produce(r.ctx, &kgo.Record{Topic: r.Topic, Key: key, Value: values[sent%int64(len(values))]}, onResponse)
	}
	client.Flush(r.ctx)
}

func (r *run) consume() {
	var once sync.Once
	onAssigned := func(context.Context, *kgo.Client, map[string][]int32) { once.Do(func() { r.assigned.Add(1) }) }
	client := r.connect(kgo.ConsumerGroup(fmt.Sprint(r.Topic, "-", r.Rate)), kgo.ConsumeTopics(r.Topic), kgo.Balancers(kgo.RangeBalancer()),
		kgo.HeartbeatInterval(100*time.Millisecond), kgo.FetchMaxWait(500*time.Millisecond), kgo.OnPartitionsAssigned(onAssigned))
	defer client.Close()
	// Records that the group reads twice after a rebalance must not hide unread ones.
	r.until(func() bool { return r.assigned.Load() == r.Consumers })
	for r.ctx.Err() == nil {
		fetches := client.PollFetches(r.ctx)
		if err := fetches.Err(); err != nil {
			r.fail(err)
		}
		now := time.Now().UnixNano()
		r.lock.Lock()
		fetches.EachRecord(func(record *kgo.Record) {
			// At peak throughput, a list of all latencies would take CPU time from the brokers.
			isSampled := r.Rate > 0 || record.Offset%16 == 0
			if due := int64(binary.BigEndian.Uint64(record.Key)); isSampled && due >= r.measuredFrom.Load() {
				r.latencies = append(r.latencies, float64(now-due)/1e6)
			}
		})
		r.lock.Unlock()
		r.read.Add(int64(fetches.NumRecords()))
	}
}

func (r *run) connect(options ...kgo.Opt) *kgo.Client {
	// By default a new client can wait five seconds for its next metadata, which is longer than a round.
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(r.Broker), kgo.MetadataMinAge(100*time.Millisecond))...)
	if err != nil {
		panic(err)
	}
	return client
}

func (r *run) unread() int64 {
	return r.Backlog + r.acknowledged.Load() - r.read.Load()
}

func (r *run) until(isTrue func() bool) {
	for began := time.Now(); r.ctx.Err() == nil && !isTrue(); time.Sleep(5 * time.Millisecond) {
		if time.Since(began) > 2*time.Minute {
			r.fail(fmt.Errorf("the group has read only %d records", r.read.Load()))
		}
	}
}

func (r *run) percentile(fraction float64) float64 {
	r.lock.Lock()
	defer r.lock.Unlock()
	if len(r.latencies) == 0 {
		if r.Rate > 0 {
			r.fail(errors.New("no record that was due in the measured time"))
		}
		return 0
	}
	slices.Sort(r.latencies)
	return r.latencies[int(math.Ceil(fraction*float64(len(r.latencies))))-1]
}
