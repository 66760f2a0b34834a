// Runs Kubernetes' own storage layer against the server at HOST PORT. It creates and updates
// objects, lists in pages, watches with progress, lets an object expire, and compacts.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	"k8s.io/apiserver/pkg/storage/value/encrypt/identity"
	"k8s.io/utils/clock"
)

func expect(holds bool, what ...any) {
	if !holds {
		log.Fatalln(what...)
	}
}

func must(err error) { expect(err == nil, err) }

func storeAt(client *kubernetes.Client) storage.Interface {
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	must(example.AddToScheme(scheme))
	must(examplev1.AddToScheme(scheme))
	codec := serializer.NewCodecFactory(scheme).LegacyCodec(examplev1.SchemeGroupVersion)
	versioner := storage.APIObjectVersioner{}
	store, err := etcd3.New(client, etcd3.NewCompactor(client.Client, 0, clock.RealClock{}, nil), codec,
		func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} }, nil,
		"/registry", "/pods/", schema.GroupResource{Resource: "pods"}, identity.NewEncryptCheckTransformer(),
		etcd3.NewDefaultLeaseManagerConfig(), etcd3.NewDefaultDecoder(codec, versioner), versioner)
	must(err)
	return store
}

func next(events watch.Interface, kind watch.EventType) runtime.Object {
	event := <-events.ResultChan()
	expect(event.Type == kind, "expected", kind, "and not", event)
	return event.Object
}

func countInPages(ctx context.Context, store storage.Interface, limit int64) (count int) {
	pages := storage.ListOptions{Recursive: true, Predicate: storage.Everything}
	pages.Predicate.Limit = limit
	for {
		var list example.PodList
		must(store.GetList(ctx, "/pods/", pages, &list))
		count += len(list.Items)
		if pages.Predicate.Continue = list.Continue; list.Continue == "" {
			return count
		}
	}
}

func main() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	client, err := kubernetes.New(clientv3.Config{Endpoints: []string{os.Args[1] + ":" + os.Args[2]}})
	must(err)
	store := storeAt(client)
	create := func(name string, ttl uint64) error {
		pod := &example.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}}
		return store.Create(ctx, "/pods/"+name, pod, &example.Pod{}, ttl)
	}
	for i := range 25 {
		must(create(fmt.Sprint("pod", i), 0))
	}
	expect(storage.IsExist(create("pod1", 0)), "a name is taken twice")
	expect(countInPages(ctx, store, 10) == 25 && countInPages(ctx, store, 0) == 25, "a list is wrong")

	listed, err := store.GetCurrentResourceVersion(ctx)
	must(err)
	from := storage.ListOptions{ResourceVersion: fmt.Sprint(listed), Recursive: true,
		Predicate: storage.Everything, ProgressNotify: true}
	events, err := store.Watch(ctx, "/pods/", from)
	must(err)
	must(store.GuaranteedUpdate(ctx, "/pods/pod1", &example.Pod{}, false, nil,
		func(pod runtime.Object, _ storage.ResponseMeta) (runtime.Object, *uint64, error) {
			pod.(*example.Pod).Spec.NodeName = "here"
			return pod, nil, nil
		}, nil))
	expect(next(events, watch.Modified).(*example.Pod).Spec.NodeName == "here", "an update is lost")
	must(create("brief", 1))
	next(events, watch.Added)
	next(events, watch.Deleted)

	elsewhere, err := client.Put(ctx, "elsewhere", "")
	must(err)
	must(store.RequestWatchProgress(ctx))
	now := strconv.FormatInt(elsewhere.Header.Revision, 10)
	expect(next(events, watch.Bookmark).(*example.Pod).ResourceVersion == now, "no progress to", now)

	_, _, _, err = etcd3.Compact(ctx, client.Client, 0, elsewhere.Header.Revision)
	must(err)
	late, err := store.Watch(ctx, "/pods/", from)
	must(err)
	expect(errors.IsResourceExpired(errors.FromObject(next(late, watch.Error))), "the past is there")
	fmt.Println("all is well")
}
