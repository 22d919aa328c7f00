// The garbage collector of kube-controller-manager, without the other controllers. It reads KUBECONFIG.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/metadata/metadatainformer"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/controller-manager/pkg/informerfactory"
	"k8s.io/kubernetes/pkg/controller/garbagecollector"
)

// kube-controller-manager's defaults.
const (
	workers    = 20
	qps        = 40
	syncPeriod = 30 * time.Second
)

func main() {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	if err != nil {
		log.Fatal(err)
	}
	config.QPS, config.Burst = qps, qps
	client := kubernetes.NewForConfigOrDie(config)
	metadataClient := metadata.NewForConfigOrDie(config)
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(client.Discovery()))
	factory := informerfactory.NewInformerFactory(
		informers.NewSharedInformerFactory(client, 0),
		metadatainformer.NewSharedInformerFactory(metadataClient, 0),
	)
	// No other controller shares the informers, so the collector may start them immediately.
	started := make(chan struct{})
	close(started)

	ctx := context.Background()
	ignored := garbagecollector.DefaultIgnoredResources()
	collector, err := garbagecollector.NewGarbageCollector(ctx, client, metadataClient, mapper, ignored, factory, started)
	if err != nil {
		log.Fatal(err)
	}
	go collector.Sync(ctx, discovery.NewDiscoveryClientForConfigOrDie(config), syncPeriod)
	collector.Run(ctx, workers, syncPeriod)
}
