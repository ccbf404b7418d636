using FedActors.Learning.Processes;
using FedActors.Sites.Steps;

namespace FedActors.Sites.Module;

/// <summary>Gives a node its tables, its studies and the site's governance. It opens the site's log, or fails.</summary>
internal sealed class TableModule : ISiteModule, IDisposable
{
    private readonly NodeOptions _options;
    private readonly SiteKit _kit;
    private readonly NodeTasks _tasks;
    private readonly BackgroundWork _background;
    private readonly ILogger _log;
    private readonly SiteContext _site;
    private readonly PreparedTask _prepared = new();
    private SiteGuard? _guard;

    public TableModule(
        NodeOptions options, SiteKit kit, StateDirectory state, NodeTasks tasks, BackgroundWork background, ILogger log,
        TimeProvider time)
    {
        (_options, _kit, _tasks, _background, _log) = (options, kit, tasks, background, log);
        (SiteLog record, PublishedValues published) = OpenSiteLog(state.Path);
        _site = new SiteContext(options, kit.Identity.Federation, record, new SiteLedgers(log), tasks.HasProgramTrainer)
        {
            VerifySigner = kit.Anchors.VerifySigner, Published = published, Time = time,
        };
    }

    public void Prepare()
    {
        if (RunData.DependsOnRun(_options, _site.HasTrainer))
        {
            CheckData();
            return;
        }

        if (RunData.AwaitsCode(_options, _site.HasTrainer))
        {
            return;
        }

        if (_site.HasTrainer && _options.TrainingSlots > 1)
        {
            _log.Event(LogLevel.Warning, "trainer",
                "node.training-slots has no effect: this program's trainer runs one task at a time");
        }

        _prepared.Keep(TryStart());
    }

    public ISiteGuard StartGuard(PeerTransport transport, KitRefresh refreshKit)
    {
        var exit = new SiteExit(transport, _options.Seeds, _site.Record, _log, _site.Time);
        var services = new SiteServices(_site, _kit, _tasks, _background, exit, _log)
        {
            Prepared = _prepared, RefreshKit = refreshKit,
        };
        return _guard = new SiteGuard(services, RegisterSteps);
    }

    public void Dispose()
    {
        _guard?.Dispose();
        _prepared.Take()?.Processes?.Dispose();
        _site.Record.Dispose();
    }

    private static RunServices RegisterSteps(RunGuard run) => new(
        run,
        [
            new DescribeStep(run), new SumStep(run), new FoldStep(run), new TrainStep(run),
            new PrivateStep(run), new StudyStep(run), new BystanderStep(run),
            new JudgeStep(run), new AddScoresStep(run),
        ],
        new StandingSession(run).RunAsync);

    private static (SiteLog Record, PublishedValues Published) OpenSiteLog(string state)
    {
        try
        {
            var published = PublishedValues.Open(state);
            Action<SiteLogEntry> remember = DisclosureLedger.Open(state).Record;
            return (SiteLog.Open(state, remember + published.Record), published);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(SiteLog.PathIn(state),
                $"{error.Message.TrimEnd('.')}. The node logs all disclosures in this file and does not start without it.");
        }
    }

    /// <summary>
    /// Prepares the node's training before any run is known. Returns null if the node's script requires a run's settings or a
    /// module that is missing.
    /// </summary>
    private NodeTask? TryStart()
    {
        try
        {
            return _tasks.Create(_options, isTrial: true);
        }
        catch (MalformedInputException error)
            when (error.Data[typeof(TrainerProcesses)] is TrainerException { LacksModule: true })
        {
            _log.Event(LogLevel.Warning, "trainer-trouble", $"{error.Message} The node will try again when a run begins.",
                ("reason", error.Message));
            return null;
        }
        catch (MalformedInputException error)
            when (error.Data[typeof(TrainerProcesses)] is TrainerException { NeedsSettings: true } cause)
        {
            _log.Event(LogLevel.Information, "trainer",
                "the script will start when a run sends its settings and arguments. Starting it without them failed: "
                + $"{cause.Message}");
            return null;
        }
    }

    /// <summary>
    /// An unreadable file for the default data set is fatal. An unavailable database or additional data set is not, because each
    /// run reads its data again.
    /// </summary>
    private void CheckData()
    {
        foreach (NamedDataSet set in _options.DataSets
            .Where(set => set.Data.Source == DataSource.Csv && !Path.Exists(set.Data.Csv.PathIn(null))))
        {
            _log.Event(LogLevel.Warning, "data", $"data set {set.Name}: the file {set.Data.Csv.PathIn(null)} does not exist; "
                + "runs that use it are declined until it is created");
        }

        DataOptions data = _options.Federation.Data;
        if (!_options.HasDefaultDataSet || _site.HasTrainer || !RunData.FollowsSchema(_options))
        {
            return;
        }

        try
        {
            _ = data.Source switch
            {
                DataSource.Csv => Table.Open(data.Csv.PathIn(null), data.Csv.Table),
                DataSource.Pictures => (object)RunData.Open(_options, DataRequest.None, label: null, hasTrainer: false),
                _ => null,
            };
        }
        catch (Exception error) when (NodeFailures.FindShortage(error) is { } shortage)
        {
            // Only a node that is running can tell the operator why its site is missing.
            _log.Event(LogLevel.Warning, "data",
                $"this site's data could not be read: {shortage.Describe()}. The node will try again when a run begins");
        }
    }
}
