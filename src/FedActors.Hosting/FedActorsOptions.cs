using Akka.Hosting;
using FedActors.Analyses.Methods;

namespace FedActors.Hosting;

/// <summary>Options for a site's node or a seed node that is hosted in your own program.</summary>
public sealed class FedActorsOptions
{
    /// <summary>
    /// The kit directory from <c>fedactors provision</c>, with the member's certificate, key and configuration file
    /// (<c>node.conf</c> or <c>seed.conf</c>). If null, <c>FedActors:Kit</c> from the program's configuration is used, or else
    /// the current directory.
    /// </summary>
    public string? Kit { get; set; }

    /// <summary>
    /// Overrides for the configuration file, each in the form <c>path=value</c>, as for <c>--set</c>; the last value for a
    /// setting wins. They take precedence over the <c>FedActors</c> section of the program's configuration, in which, for
    /// example, <c>FedActors:Node:ExitWhenRunEnds</c> corresponds to <c>node.exit-when-run-ends</c>.
    /// </summary>
    public IList<string> Settings { get; } = [];

    /// <summary>
    /// Whether the host keeps running if the member fails or is revoked. The health check <c>fedactors</c> then reports the
    /// reason. By default, the host stops, with the exit code of a standalone process. A missing kit, invalid settings and
    /// <c>exit-when-run-ends</c> stop the host in either case.
    /// </summary>
    public bool KeepsHostRunning { get; set; }

    internal Action<AkkaConfigurationBuilder, IServiceProvider>? Akka { get; private set; }

    internal List<IAnalysisMethod> Methods { get; } = [];

    /// <summary>
    /// Installs an analysis method. Runs refer to the method by its kind. It must be installed on every seed node and every
    /// participating node.
    /// </summary>
    public FedActorsOptions AddAnalysis(IAnalysisMethod method)
    {
        ArgumentNullException.ThrowIfNull(method);
        Methods.Add(method);
        return this;
    }

    /// <summary>
    /// Adds your actors to the member's actor system, as <c>services.AddAkka</c> does. The actors start before the member joins
    /// the cluster. They are restarted whenever the member is evicted from the cluster, for example after a long disconnection.
    /// </summary>
    /// <param name="configure">Called each time the actor system starts.</param>
    public FedActorsOptions AddAkka(Action<AkkaConfigurationBuilder> configure) => AddAkka((akka, _) => configure(akka));

    /// <inheritdoc cref="AddAkka(Action{AkkaConfigurationBuilder})"/>
    public FedActorsOptions AddAkka(Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        Akka += configure;
        return this;
    }
}
