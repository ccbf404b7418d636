using System.Collections.Concurrent;
using System.Diagnostics;
using FedActors.Configuration.Options;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Daemon.Logging;
using FedActors.Export.OpenTelemetry;
using Microsoft.Extensions.Logging;
using Shared;

namespace FedActors.Export.Tests.OpenTelemetry;

/// <summary>
/// Tests that a collector receives each round as one trace that includes the nodes' spans, as well as the metrics and log
/// lines.
/// </summary>
public sealed class TelemetryTests
{
    [Fact]
    public void A_nodes_training_is_a_part_of_the_seeds_round()
    {
        using var collector = new Collector();
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", collector.Address);
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf");
        Assert.All(["OTEL_BSP_SCHEDULE_DELAY", "OTEL_BLRP_SCHEDULE_DELAY", "OTEL_METRIC_EXPORT_INTERVAL"], often => Environment.SetEnvironmentVariable(often, "100"));
        var sent = new SentTasks();
        var run = new ToldRun();
        var key = new TaskKey(new RoundNumber(1), 1, 0);
        using (var log = new HostLog(new LogOptions(), TextWriter.Null, TimeProvider.System))
        using (Telemetry.Start("fedactors-seed", () => "seed-1", Environment.GetEnvironmentVariable, log))
        using (RunExports exports = RunExports.Of(_ => { }))
        {
            exports.Begin(run.Exported());
            exports.Observe(default, new RunEvent.RoundStarted(run.Plan()));
            new TracedLinks(sent, exports).Send(new ClientId(4), new Incarnation(1), new ClientMessage.TrainTask(key, default, 1, new LocalTraining(), TimeSpan.FromSeconds(1)));

            // The node's side of the trace.
            var node = new NodeTrace();
            node.Ask(sent.Single());
            node.Begin("train", round: 1)!.Dispose();
            exports.Observe(default, new RunEvent.SlotEnded(key, new ClientId(4), SlotOutcome.Counted, null));
            exports.Observe(default, new RunEvent.RoundCommitted(run.Commit()));
            log.Event(LogLevel.Information, "round", "round 1 of 100");
            Assert.Null(Activity.Current);

            // An exiting process waits only briefly for the collector, so the data may arrive later.
            Assert.True(SpinWait.SpinUntil(() => collector.Spans.Count(span => IsOf(sent.Single(), span)) == 3 && collector.Logs.Any() && collector.Metrics.Contains("fedactors.run.accuracy"), TimeSpan.FromSeconds(60)));
        }

        Collector.Span train = collector.Spans.Single(span => span.Name == "train" && IsOf(sent.Single(), span));
        Collector.Span task = collector.Spans.Single(span => span.Id == train.Parent), round = collector.Spans.Single(span => span.Id == task.Parent);
        Assert.Equal(("task", "round", ""), (task.Name, round.Name, round.Parent));
        Assert.Single(new[] { train.Trace, task.Trace, round.Trace }.Distinct());
        Assert.Contains("round 1 of 100", collector.Logs);
    }

    [Fact]
    public void A_signal_goes_to_its_own_endpoint_by_its_own_protocol_and_the_others_nowhere()
    {
        using var collector = new Collector();
        (string Name, string? Value)[] variables =
        [
            ("OTEL_EXPORTER_OTLP_ENDPOINT", null), ("OTEL_EXPORTER_OTLP_PROTOCOL", "grpc"), ("OTEL_BLRP_SCHEDULE_DELAY", "100"),
            ("OTEL_EXPORTER_OTLP_LOGS_ENDPOINT", $"{collector.Address}/own/logs"), ("OTEL_EXPORTER_OTLP_LOGS_PROTOCOL", "http/protobuf"),
        ];
        Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable.Name, variable.Value));
        try
        {
            using var log = new HostLog(new LogOptions(), TextWriter.Null, TimeProvider.System);
            using (Telemetry.Start("fedactors-seed", () => "seed-1", Environment.GetEnvironmentVariable, log))
            {
                Assert.False(RoundTrace.Source.HasListeners());
                log.Event(LogLevel.Information, "round", "round 1 of 100");
                Assert.True(SpinWait.SpinUntil(() => collector.Logs.Contains("round 1 of 100"), TimeSpan.FromSeconds(60)));
            }
        }
        finally
        {
            Array.ForEach(variables, variable => Environment.SetEnvironmentVariable(variable.Name, null));
        }
    }

    [Theory]
    [InlineData("", "collector")]
    [InlineData("olga:secret@", "the details are withheld")]
    public void That_nobody_listens_at_the_collectors_address_is_said_once(string login, string words)
    {
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", $"http://{login}127.0.0.1:{FreePorts.Take()}");
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf");
        Environment.SetEnvironmentVariable("OTEL_METRIC_EXPORT_INTERVAL", "100");
        var lines = new ConcurrentQueue<string>();
        using var log = new HostLog(entry => lines.Enqueue(entry.Text));
        using (Telemetry.Start("fedactors-seed", () => "seed-1", Environment.GetEnvironmentVariable, log))
        {
            Assert.True(SpinWait.SpinUntil(() => !lines.IsEmpty, TimeSpan.FromSeconds(60)));
        }

        Assert.Contains(words, Assert.Single(lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("http://127.0.0.1:4318", "true")]
    public void Nothing_of_OpenTelemetry_runs_where_no_collector_is_wanted(string endpoint, string isOff) => Assert.Null(Telemetry.Start(
        "fedactors-seed", () => "seed-1", name => name switch { "OTEL_EXPORTER_OTLP_ENDPOINT" => endpoint, "OTEL_SDK_DISABLED" => isOff, _ => null }));

    private static bool IsOf(ClientMessage.TrainTask task, Collector.Span span) => task.Trace!.Contains(span.Trace, StringComparison.Ordinal);

    private sealed class SentTasks : List<ClientMessage.TrainTask>, IClientLinks
    {
        public void Send(ClientId client, Incarnation incarnation, ClientMessage message) => Add((ClientMessage.TrainTask)message);

        public void SendToAll(ClientMessage message) => Assert.Fail("A task is for one node.");
    }
}
