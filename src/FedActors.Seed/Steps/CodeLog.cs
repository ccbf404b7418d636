namespace FedActors.Seed.Steps;

/// <summary>Records the code of the sites that are present in a run's rounds, and logs a warning if it differs.</summary>
internal sealed class CodeLog(StepContext run)
{
    private readonly Lock _gate = new(), _saving = new();
    private readonly SiteCodes _codes = SiteCodes.Load(run.Store, run.Name);

    // A site that is corrected before a round begins has had no influence, so its code waits here until then.
    private readonly Dictionary<ClientId, Capabilities> _joined = [];
    private CodeWarning? _logged;
    private string? _unsaved;

    public void Hear(RunEvent happened)
    {
        lock (_gate)
        {
            switch (happened)
            {
                case RunEvent.MemberDescribed { Flaw: null } site: _joined[site.Client] = site.Capabilities; break;
                case RunEvent.MemberLeft site: _joined.Remove(site.Client); break;
                case RunEvent.RoundStarted or RunEvent.RoundCommitted: AddJoined(); break;
            }
        }
    }

    /// <summary>Writes what has changed to the store, for the run's summary and for the next leader.</summary>
    public void Save()
    {
        lock (_saving)
        {
            if (Interlocked.Exchange(ref _unsaved, null) is not { } json)
            {
                return;
            }

            try
            {
                SiteCodes.Save(run.Store, run.Name, json);
            }
            catch (Exception error) when (error is IOException or ObjectDisposedException)
            {
                // The store's own alarm reports the cause, and the end of the run tries again.
                Interlocked.CompareExchange(ref _unsaved, json, null);
            }
        }
    }

    private void AddJoined()
    {
        IReadOnlyList<string> declined = run.Progress.Decisions?.WithOtherCode ?? [];
        int added = declined.Count(_codes.Declined.Add)
            + _joined.Count(site => _codes.Add(run.Sites.NameOf(site.Key), site.Value.Code))
            + _joined.Count(site => _codes.AddVersions(run.Sites.NameOf(site.Key), site.Value.OtherVersions));
        _joined.Clear();
        if (added == 0 || (!run.Options.Model.IsKnownToSites && _codes.Sites.Keys.All(code => code.Length == 0)))
        {
            return;
        }

        Volatile.Write(ref _unsaved, _codes.ToJson());
        _ = Task.Run(Save);
        if (_codes.WarningFor(run.Options.Model) is { } warning && warning != _logged)
        {
            run.Log.Event(LogLevel.Warning, "code", $"run {run.Name}: {_logged = warning}", ("run", run.Name));
        }
    }
}
