using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace FedActors.Export.OpenTelemetry;

/// <summary>The OTLP exporter, configured entirely by OpenTelemetry's standard environment variables.</summary>
internal sealed class OtlpExport : IDisposable
{
    private const int EndMaxMilliseconds = 2000;

    // The meters of FedActors, its network sessions and the .NET runtime.
    private static readonly string[] s_meters = [Telemetry.Name, $"{Telemetry.Name}.Network", "System.Runtime"];

    private readonly OpenTelemetrySdk _sdk;
    private readonly HostLog? _log;
    private readonly Action<LogEntry>? _copy;
    private readonly CollectorFailureLog? _trouble;

    private OtlpExport(Action<ResourceBuilder> process, bool traces, bool metrics, bool logs, HostLog? log, bool hasLogin)
    {
        _trouble = log is null ? null : new CollectorFailureLog(log, hasLogin);

        // UseOtlpExporter is the only API that reads the per-signal environment variables. It always exports traces, metrics
        // and logs, so a signal is disabled by registering no source for it.
        _sdk = OpenTelemetrySdk.Create(builder =>
        {
            builder.Services.AddLogging(logging => logging.SetMinimumLevel(LogLevel.Trace));
            builder.ConfigureResource(process)
                .WithTracing(tracing => tracing.AddSource(traces ? [Telemetry.Name] : []))
                .WithMetrics(metering => metering.AddMeter(metrics ? s_meters : []))
                .WithLogging(null, options => options.IncludeFormattedMessage = true)
                .UseOtlpExporter();
        });
        if (!logs || (_log = log) is null)
        {
            return;
        }

        ILogger lines = _sdk.GetLoggerFactory().CreateLogger(Telemetry.Name);
        _copy = lines.Event;

        // Add a handler without replacing others: the host's logger and the dashboard also subscribe.
        log!.Copy += _copy;
    }

    public static OtlpExport Start(
        string service, string instance, bool traces, bool metrics, bool logs, HostLog? log, bool hasLogin) => new(
        process => process.Clear().AddService(service, serviceVersion: HostSoftware.Version, autoGenerateServiceInstanceId: false, serviceInstanceId: instance)
            .AddTelemetrySdk().AddEnvironmentVariableDetector(), traces, metrics, logs, log, hasLogin);

    /// <summary>Flushes pending data, with a timeout in case the collector is unreachable.</summary>
    public void Dispose()
    {
        _log?.Copy -= _copy;
        Task[] ends =
        [
            Task.Run(() => _sdk.TracerProvider.Shutdown(EndMaxMilliseconds)), Task.Run(() => _sdk.MeterProvider.Shutdown(EndMaxMilliseconds)),
            Task.Run(() => _sdk.LoggerProvider.Shutdown(EndMaxMilliseconds)),
        ];
        Task.WaitAll([Task.WhenAll(ends).ContinueWith(_ => _sdk.Dispose(), TaskScheduler.Default)], EndMaxMilliseconds);
        _trouble?.Dispose();
    }
}
