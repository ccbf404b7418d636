using Akka.Hosting;
using FedActors.Analyses.Methods;
using FedActors.Data.Sql;
using Microsoft.Extensions.DependencyInjection;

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

    internal InstalledCode Code { get; private set; } = InstalledCode.None;

    /// <summary>The program's tables by the name of their data set, which is empty for the default one.</summary>
    internal Dictionary<string, Func<IServiceProvider, ProgramRows>> Tables { get; } = [];

    /// <summary>Gives a node its table, instead of the data in its kit. The site's policy and log apply as to a file.</summary>
    /// <param name="rows">The table, which each run reads again.</param>
    /// <param name="dataSet">The name by which a run asks for it in <c>data.set</c>; null for the default data set.</param>
    public FedActorsOptions AddRows(Rows rows, string? dataSet = null)
    {
        ArgumentNullException.ThrowIfNull(rows);
        return AddTable(dataSet, _ => rows.Source);
    }

    /// <summary>Gives a node the result of a query as its table. Each run executes it in a new service scope.</summary>
    /// <param name="query">Returns the rows from a service, such as an EF Core context.</param>
    /// <param name="dataSet">The name by which a run asks for it in <c>data.set</c>; null for the default data set.</param>
    /// <exception cref="InvalidJobException">The row's type has members that cannot be columns.</exception>
    /// <example>
    /// <code>
    /// services.AddFedActorsNode(node =&gt; node.AddRows((Ward db) =&gt; db.Patients.Select(p =&gt; new { p.Age, p.Died })));
    /// </code>
    /// </example>
    public FedActorsOptions AddRows<TService, TRow>(Func<TService, IEnumerable<TRow>> query, string? dataSet = null)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(query);
        string name = Rows.ValidateType<TRow>();
        return AddTable(dataSet, services => new ProgramRows(name, (table, cancellation) =>
        {
            AsyncServiceScope scope = services.CreateAsyncScope();
            try
            {
                TableWriter.Write(table, query(scope.ServiceProvider.GetRequiredService<TService>()), cancellation);
            }
            finally
            {
                scope.DisposeAsync().AsTask().GetAwaiter().GetResult();
            }
        }));
    }

    /// <summary>Installs a strategy for <see cref="Job.WithStrategy{TStrategy}"/>. Call it on every seed node and node.</summary>
    public FedActorsOptions AddStrategy<TStrategy>()
        where TStrategy : Core.Strategies.Strategy
    {
        Code = Code.AddStrategy(typeof(TStrategy));
        return this;
    }

    /// <summary>Installs a selection for <see cref="Job.WithSelection"/>. Call it on every seed node.</summary>
    public FedActorsOptions AddSelection(ISiteSelection selection)
    {
        ArgumentNullException.ThrowIfNull(selection);
        Code = Code.Add(selection);
        return this;
    }

    /// <summary>Installs a rule for <see cref="Job.WithRule"/>. Call it on every seed node.</summary>
    public FedActorsOptions AddRule(IAggregationRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        Code = Code.Add(rule);
        return this;
    }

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
    /// Health checks and coordinated shutdown work as in Akka.Hosting. Settings of the transport and of the membership have no
    /// effect, and are named in a warning.
    /// </summary>
    /// <param name="configure">Called each time the actor system starts.</param>
    public FedActorsOptions AddAkka(Action<AkkaConfigurationBuilder> configure) => AddAkka((akka, _) => configure(akka));

    /// <inheritdoc cref="AddAkka(Action{AkkaConfigurationBuilder})"/>
    public FedActorsOptions AddAkka(Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        Akka += configure;
        return this;
    }

    private FedActorsOptions AddTable(string? dataSet, Func<IServiceProvider, ProgramRows> create) =>
        Tables.TryAdd(dataSet ?? "", create)
            ? this
            : throw new ArgumentException("That data set already has rows. Give each table its own name.", nameof(dataSet));
}
