namespace FedActors.Configuration.Options;

internal sealed record LogOptions
{
    public LogFormat Format { get; init; } = LogFormat.Text;

    public LogVerbosity Level { get; init; } = LogVerbosity.Info;
}

internal enum LogFormat { Text, Json }

internal enum LogVerbosity { Error, Warning, Info, Debug }
