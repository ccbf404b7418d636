using Akka.Actor;
using Akka.Event;

namespace FedActors.Cluster.Membership;

/// <summary>
/// Forwards Akka's log events to the program's log. It is active only if the operator sets <c>akka.loglevel</c>.
/// </summary>
internal sealed class AkkaLog : ReceiveActor
{
    public AkkaLog(LogLevel least, Action<string> say) => Receive<LogEvent>(logged =>
    {
        if (logged.LogLevel() >= least)
        {
            say($"Akka.NET {logged.LogLevel().StringFor()}: {logged.Message}{(logged.Cause is { } cause ? $" {cause.GetBaseException().Message}" : "")} ({logged.LogSource})");
        }
    });
}

/// <summary>
/// A logger that discards everything. It replaces Akka's standard output logger, which writes during startup and shutdown
/// regardless of the log level. Akka instantiates it by reflection.
/// </summary>
internal sealed class NoLogger : MinimalLogger
{
    protected override void Log(object message)
    {
        // Discard the message, because the host programs write their own logs.
    }
}
