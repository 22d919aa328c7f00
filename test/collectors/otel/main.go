// A small OpenTelemetry Collector: `otel --config FILE` runs it.
//
// With the argument `ask`, it only runs processors on log lines. For each input line `{"text": CONFIGURATION, "lines":
// [LINE, ...], "form": FORM}`, it prints a JSON list of the processed lines, with null for each dropped line. The form
// "parsed" delivers events as maps. The form "attributes" copies their fields into attributes and prints the attributes.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"log"
	"os"

	"github.com/open-telemetry/opentelemetry-collector-contrib/connector/failoverconnector"
	"github.com/open-telemetry/opentelemetry-collector-contrib/exporter/fileexporter"
	"github.com/open-telemetry/opentelemetry-collector-contrib/extension/bearertokenauthextension"
	"github.com/open-telemetry/opentelemetry-collector-contrib/extension/storage/filestorage"
	"github.com/open-telemetry/opentelemetry-collector-contrib/processor/filterprocessor"
	"github.com/open-telemetry/opentelemetry-collector-contrib/processor/transformprocessor"
	"github.com/open-telemetry/opentelemetry-collector-contrib/receiver/filelogreceiver"
	"go.opentelemetry.io/collector/component"
	"go.opentelemetry.io/collector/component/componenttest"
	"go.opentelemetry.io/collector/config/configtelemetry"
	"go.opentelemetry.io/collector/confmap"
	"go.opentelemetry.io/collector/confmap/provider/envprovider"
	"go.opentelemetry.io/collector/confmap/provider/fileprovider"
	"go.opentelemetry.io/collector/confmap/provider/yamlprovider"
	"go.opentelemetry.io/collector/connector"
	"go.opentelemetry.io/collector/connector/forwardconnector"
	"go.opentelemetry.io/collector/consumer"
	"go.opentelemetry.io/collector/consumer/consumertest"
	"go.opentelemetry.io/collector/exporter"
	"go.opentelemetry.io/collector/exporter/otlphttpexporter"
	"go.opentelemetry.io/collector/extension"
	"go.opentelemetry.io/collector/otelcol"
	"go.opentelemetry.io/collector/pdata/pcommon"
	"go.opentelemetry.io/collector/pdata/plog"
	"go.opentelemetry.io/collector/processor"
	"go.opentelemetry.io/collector/processor/processortest"
	"go.opentelemetry.io/collector/receiver"
	"go.opentelemetry.io/collector/receiver/otlpreceiver"
	"go.opentelemetry.io/collector/service/telemetry"
	"go.opentelemetry.io/collector/service/telemetry/otelconftelemetry"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// quietTelemetry opens no port for metrics unless the configuration sets their level, so that collectors can run side by side.
type quietTelemetry struct{ telemetry.Factory }

func (factory quietTelemetry) CreateDefaultConfig() component.Config {
	config := factory.Factory.CreateDefaultConfig().(*otelconftelemetry.Config)
	config.Metrics.Level = configtelemetry.LevelNone
	must(0, config.Logs.Level.Set("warn"))
	return config
}

func factories() (otelcol.Factories, error) {
	return otelcol.Factories{
		Receivers:  must(otelcol.MakeFactoryMap[receiver.Factory](filelogreceiver.NewFactory(), otlpreceiver.NewFactory())),
		Processors: must(otelcol.MakeFactoryMap[processor.Factory](transformprocessor.NewFactory(), filterprocessor.NewFactory())),
		Exporters:  must(otelcol.MakeFactoryMap[exporter.Factory](fileexporter.NewFactory(), otlphttpexporter.NewFactory())),
		Extensions: must(otelcol.MakeFactoryMap[extension.Factory](filestorage.NewFactory(), bearertokenauthextension.NewFactory())),
		Connectors: must(otelcol.MakeFactoryMap[connector.Factory](failoverconnector.NewFactory(), forwardconnector.NewFactory())),
		Telemetry:  quietTelemetry{otelconftelemetry.NewFactory()},
	}, nil
}

func main() {
	if len(os.Args) == 2 && os.Args[1] == "ask" {
		ask(os.Stdin, os.Stdout)
		return
	}
	command := otelcol.NewCommand(otelcol.CollectorSettings{
		BuildInfo: component.BuildInfo{Command: "otel"},
		Factories: factories,
		ConfigProviderSettings: otelcol.ConfigProviderSettings{ResolverSettings: confmap.ResolverSettings{
			ProviderFactories: []confmap.ProviderFactory{envprovider.NewFactory(), fileprovider.NewFactory(), yamlprovider.NewFactory()},
			DefaultScheme:     "file",
		}},
	})
	if command.Execute() != nil {
		os.Exit(1)
	}
}

func ask(in io.Reader, out io.Writer) {
	reader := bufio.NewReader(in)
	answers := json.NewEncoder(out)
	for {
		line, err := reader.ReadBytes('\n')
		if err == io.EOF {
			return
		}
		var question struct {
			Text  string
			Lines []string
			Form  string
		}
		must(0, err)
		must(0, json.Unmarshal(line, &question))
		must(0, answers.Encode(run(question.Text, question.Lines, question.Form)))
	}
}

// run passes each line through the configured processors and returns the results.
func run(text string, lines []string, form string) []*string {
	ctx := context.Background()
	resolver := must(confmap.NewResolver(confmap.ResolverSettings{
		URIs:              []string{"yaml:" + text},
		ProviderFactories: []confmap.ProviderFactory{yamlprovider.NewFactory()},
	}))
	config := must(must(resolver.Resolve(ctx)).Sub("processors"))
	left := new(consumertest.LogsSink)
	filter := start(ctx, filterprocessor.NewFactory(), config, left)
	transform := start(ctx, transformprocessor.NewFactory(), config, filter)

	logs := plog.NewLogs()
	records := logs.ResourceLogs().AppendEmpty().ScopeLogs().AppendEmpty().LogRecords()
	for i, line := range lines {
		record := records.AppendEmpty()
		record.Body().SetStr(line)
		var fields map[string]any
		if json.Unmarshal([]byte(line), &fields) == nil && form == "parsed" {
			must(0, record.Body().FromRaw(fields))
		} else if fields != nil && form == "attributes" {
			must(0, record.Attributes().FromRaw(fields))
		}
		record.SetTimestamp(1 + pcommon.Timestamp(i))
	}
	must(0, transform.ConsumeLogs(ctx, logs))
	answers := make([]*string, len(lines))
	for _, logs := range left.AllLogs() {
		records := logs.ResourceLogs().At(0).ScopeLogs().At(0).LogRecords()
		for _, record := range records.All() {
			body := record.Body().AsString()
			if record.Attributes().Len() > 0 {
				body = string(must(json.Marshal(record.Attributes().AsRaw())))
			}
			answers[record.Timestamp()-1] = &body
		}
	}
	return answers
}

func start(ctx context.Context, factory processor.Factory, config *confmap.Conf, next consumer.Logs) processor.Logs {
	parsed := factory.CreateDefaultConfig()
	must(0, must(config.Sub(factory.Type().String()+"/audit-policy")).Unmarshal(parsed))
	created := must(factory.CreateLogs(ctx, processortest.NewNopSettings(factory.Type()), parsed, next))
	must(0, created.Start(ctx, componenttest.NewNopHost()))
	return created
}
