using Akka.Hosting;
using FedActors.Analyses.Methods;

namespace FedActors.Hosting;

/// <summary>A data centre's node, or a seed, within a program of one's own.</summary>
public sealed class FedActorsOptions
{
    /// <summary>
    /// The directory from <c>fedactors provision</c> with the member's certificate, key and configuration file (<c>node.conf</c> or <c>seed.conf</c>);
    /// where it is null, the one that <c>FedActors:Kit</c> names in the program's configuration, or else the current directory.
    /// </summary>
    public string? Kit { get; set; }

    /// <summary>
    /// Changes to the configuration file, each <c>path=value</c>, as with <c>--set</c>; the last one counts. They go before those in the section <c>FedActors</c> of the
    /// program's configuration, where <c>FedActors:Node:ExitWhenRunEnds</c> is <c>node.exit-when-run-ends</c>.
    /// </summary>
    public IList<string> Settings { get; } = [];

    internal Action<AkkaConfigurationBuilder, IServiceProvider>? Akka { get; private set; }

    internal List<IAnalysisMethod> Methods { get; } = [];

    /// <summary>
    /// Installs an analysis method, which runs choose by its kind. Each seed and each node that takes part must install it.
    /// </summary>
    public FedActorsOptions AddAnalysis(IAnalysisMethod method)
    {
        ArgumentNullException.ThrowIfNull(method);
        Methods.Add(method);
        return this;
    }

    /// <summary>
    /// Adds actors of one's own to the member's actor system, as <c>services.AddAkka</c> does. The actors start before the member joins the cluster, and anew
    /// whenever the cluster has put it out, for example because it was away for long.
    /// </summary>
    /// <param name="configure">Called each time that the actor system starts.</param>
    public FedActorsOptions AddAkka(Action<AkkaConfigurationBuilder> configure) => AddAkka((akka, _) => configure(akka));

    /// <inheritdoc cref="AddAkka(Action{AkkaConfigurationBuilder})"/>
    public FedActorsOptions AddAkka(Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        Akka += configure;
        return this;
    }
}
