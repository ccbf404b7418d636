namespace FedActors.Seed.Runs;

/// <summary>The run as all seeds share it: its configuration, which this seed must have too, and what operators want of it.</summary>
/// <param name="openModels">Opens the run's models in the store, with what the registry knows of it by then.</param>
/// <param name="hasRounds">Whether a round of the run is committed.</param>
/// <param name="keepWhole">Stores the whole first model, where only a part of it is trained.</param>
internal sealed class RunInStore(
    IRunRegistry registry, FederationOptions options, SeedTask task, Func<IModelStore> openModels, SeedIncarnation self, Epoch epoch, Func<bool> hasRounds,
    Func<TensorFile, Sha256Digest>? keepWhole = null)
{
    private (Sha256Digest Digest, ModelVector Model)? _drawn;

    /// <summary>How the run was corrected when it was opened: which settings it had, and has now; null where it was not.</summary>
    public string? Correction { get; private set; }

    /// <summary>Notes the run if it is new, and corrects it where no round is committed yet: whoever made a mistake restarts its seeds with other settings.</summary>
    /// <returns>What operators want of it.</returns>
    /// <exception cref="MalformedInputException">It has rounds that were made with another configuration than this seed's.</exception>
    public RunWish Open()
    {
        // The first model may be large: it is drawn only for a run that is new.
        RegisteredRun known = Find() ?? registry.Open(Describe());
        if ((known.Configuration != options.Configuration || !known.HasBegun || !ReadsTablesAlike(known)) && !hasRounds())
        {
            Correction = known.Configuration == options.Configuration ? null : ChangedSettings.Between(known, options);
            known = registry.Correct(Describe(), self, epoch);
        }

        return known.Configuration == options.Configuration ? known.Wish : throw new MalformedInputException(
            $"run {options.Run.RunId}",
            $"this seed does not lead, because the run has begun with other settings: {ChangedSettings.Between(known, options)}. "
            + "To go on with it, set them here as it has them; to begin anew with these, give the run another name.");
    }

    /// <summary>
    /// The model the run begins with: the one that its first leader has stored. Drawn here again it need not be the same bit for bit, for
    /// another machine may round otherwise.
    /// </summary>
    /// <exception cref="MalformedInputException">It is not in the store, and another one is drawn here.</exception>
    public ModelVector InitialModel(IModelStore models)
    {
        Sha256Digest digest = Find()?.InitialModel ?? throw new InvariantBrokenException($"Run {options.Run.RunId} is led and not noted.");
        if (_drawn is { } own && own.Digest == digest)
        {
            // Whoever has just stored it need not read it, which would take as much memory again.
            _drawn = null;
            return own.Model;
        }

        if (models.Find(digest) is { } stored)
        {
            return stored;
        }

        ModelVector drawn = task.InitialModel();
        Sha256Digest found = ModelFile.Digest(drawn);
        return found == digest ? drawn : throw new MalformedInputException(
            $"run {options.Run.RunId}",
            $"it began with the model {digest.Short}, which is not in the store any more, and this seed draws {found.Short}. "
            + "Restore the store's models, or start the run under another name.");
    }

    /// <summary>The run above has given another first model than the one that is drawn here.</summary>
    public void BeginWith(Sha256Digest model)
    {
        if (Find() is { } known && known.InitialModel != model)
        {
            registry.Correct(known with { InitialModel = model }, self, epoch);
        }
    }

    /// <summary>Before the first round sites may agree anew, because one of them has mended its table.</summary>
    private bool ReadsTablesAlike(RegisteredRun known) => options.Data.AgreedSchema is not { } agreed
        || (StoredColumns.SchemaOf(known).Schema is { } stored && SchemaJson.Write(stored) == SchemaJson.Write(agreed));

    /// <summary>What operators want of it now; null where the store does not know it.</summary>
    public RunWish? Wish() => Find()?.Wish;

    /// <summary>The model is stored before the run names it, so that a seed that dies in between leaves a run that is still new.</summary>
    private RegisteredRun Describe()
    {
        ModelVector drawn = task.InitialModel();
        Sha256Digest digest = openModels().Put(drawn);
        _drawn = (digest, drawn);
        FederationOptions noted = task.Whole is { } whole && keepWhole is not null ? options with { Model = options.Model with { Whole = $"{keepWhole(whole())}" } } : options;
        return new RegisteredRun(options.Run.RunId, options.Configuration, EffectiveConfiguration.Json(noted), digest, RunWish.Run, default);
    }

    private RegisteredRun? Find() => registry.All().FirstOrDefault(run => run.RunId == options.Run.RunId);
}

/// <summary>
/// Looks in the store what operators want of the run and tells the aggregator what has changed: each second, because the wish may have been
/// made at another seed, and at once when it was made here.
/// </summary>
internal sealed class WishWatch : IDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly RunInStore _run;
    private readonly Func<QuorumChange> _quorum;
    private readonly Action<RunInput> _tell;
    private readonly AutoResetEvent _stirred = new(true);
    private readonly Thread _thread;
    private RunWish _told;
    private QuorumChange _toldQuorum = QuorumChange.None;
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile bool _isClosed;

    public WishWatch(RunInStore run, RunWish told, Func<QuorumChange> quorum, Action<RunInput> tell)
    {
        (_run, _told, _quorum, _tell) = (run, told, quorum, tell);
        _thread = new Thread(Watch) { IsBackground = true, Name = "wish" };
        _thread.Start();
    }

    /// <summary>Completes once it asks the store no more.</summary>
    public Task Ended => _ended.Task;

    public void Look() => _stirred.Set();

    public void Dispose()
    {
        _isClosed = true;
        _stirred.Set();
    }

    private void Watch()
    {
        while (!_isClosed)
        {
            _stirred.WaitOne(LookInterval);
            if (_isClosed || Now() is not ({ } wish, var quorum))
            {
                continue;
            }

            if (quorum != _toldQuorum)
            {
                _toldQuorum = quorum;
                _tell(new RunInput.SetQuorum(quorum));
            }

            if (wish != _told)
            {
                _told = wish;
                _tell(new RunInput.SetWish(wish));
            }
        }

        _ended.SetResult();
    }

    private (RunWish? Wish, QuorumChange Quorum)? Now()
    {
        try
        {
            return (_run.Wish(), _quorum());
        }
        catch (Exception)
        {
            // Whatever it is, an exception of this thread would end the process. The lease tells about a store that does not answer; the next
            // look finds out what is wanted.
            return null;
        }
    }
}
