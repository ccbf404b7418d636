namespace FedActors.Core.Policy;

/// <summary>The in-memory implementation of <see cref="ISiteMemory"/>, with an optional callback for persistence.</summary>
/// <param name="state">The previously saved state; null if there is none.</param>
/// <param name="save">Makes a changed state durable and returns whether it succeeded; null for no persistence.</param>
internal sealed class SiteMemory(Func<DateOnly> today, SiteState? state = null, Func<SiteState, bool>? save = null) : ISiteMemory
{
    /// <summary>The maximum number of recorded runs. When the limit is exceeded, the oldest run is removed.</summary>
    public const int RunsMax = 256;

    /// <summary>The maximum number of unmasked sums whose starting model is recorded, over all runs.</summary>
    public const int OpeningsMax = RevealLimit.RememberedMax;

    // The maximum number of changes that a crash can lose while saves are batched.
    private const int UnsavedMax = 500;

    private readonly Lock _gate = new();
    private SiteState _state = state ?? SiteState.Empty;

    // The last round that each run started today. Rounds are tracked per run because the tasks of concurrent runs interleave,
    // and a repeated task must not count as another round.
    private readonly Dictionary<string, RoundNumber> _begunToday = [];

    private readonly HashSet<string> _batched = [];
    private int _unsaved;

    /// <summary>
    /// Returns whether a total privacy cost is within the site's budget; null for no limit. The budget is also checked before
    /// training, but another run may use part of it in the meantime.
    /// </summary>
    public Func<SpentPrivacy, bool>? Affords { get; init; }

    /// <summary>
    /// Asks the host to call <see cref="Flush"/> shortly. A commit then waits for the next save, which precedes the site's next
    /// task. A kill in between is like the loss of the message, which is never acknowledged. Null saves each commit at once.
    /// </summary>
    public Action? FlushSoon { get; set; }

    /// <summary>Saves the changes that are waiting, if there are any.</summary>
    public void Flush()
    {
        lock (_gate)
        {
            if (_unsaved > 0)
            {
                Change(_state, mustBeSaved: false);
            }
        }
    }

    /// <summary>
    /// Batches the saving of a run's round numbers until the returned object is disposed. This suits query rounds, which take
    /// milliseconds and disclose nothing new if repeated. Changes to limits, cohorts and detected contradictions are still
    /// saved immediately.
    /// </summary>
    public IDisposable SaveInBatches(string runId)
    {
        lock (_gate)
        {
            _batched.Add(runId);
            return new Batching(this, runId);
        }
    }

    public SeenRun? Find(string runId)
    {
        lock (_gate)
        {
            return _state.Runs.FirstOrDefault(run => run.RunId == runId).Seen;
        }
    }

    public SpentPrivacy Spent
    {
        get
        {
            lock (_gate)
            {
                return _state.Spent;
            }
        }
    }

    public bool Spend(double inverseSquare)
    {
        lock (_gate)
        {
            return CanSpend(inverseSquare) && Change(_state with { Spent = _state.Spent.With(inverseSquare) }, mustBeSaved: false);
        }
    }

    public bool Begin(string runId, RoundNumber round, int? perDayMax, Sha256Digest? model = null, bool isLinked = false)
    {
        lock (_gate)
        {
            DateOnly day = today();
            if (day != _state.Day)
            {
                _begunToday.Clear();
            }

            int begun = day == _state.Day ? _state.BegunToday : 0;
            bool isSame = day == _state.Day
                && (_state.LastBegun == (runId, round) || (_begunToday.TryGetValue(runId, out RoundNumber last) && last == round));
            if (!isSame && begun >= perDayMax)
            {
                return false;
            }

            bool isKnown = IndexOf(runId) >= 0;
            if (isSame && isKnown)
            {
                return true;
            }

            IEnumerable<(string RunId, SeenRun Seen)> runs = isKnown ? _state.Runs : _state.Runs.Append((runId, new SeenRun(default, null))).TakeLast(RunsMax);
            runs = runs.Select(run => run.RunId == runId ? (runId, run.Seen with { Begun = round, BegunModel = model, IsLinked = run.Seen.IsLinked || isLinked }) : run);
            bool isSaved = Change(
                _state with { Day = day, BegunToday = begun + (isSame ? 0 : 1), LastBegun = (runId, round), Runs = [.. runs] },
                mustBeSaved: perDayMax is not null, mayWait: isKnown && perDayMax is null && _batched.Contains(runId));
            if (!isSaved && perDayMax is not null)
            {
                return false;
            }

            _begunToday[runId] = round;
            return true;
        }
    }

    public string? RevealFlaw(string runId, RoundNumber round, Sha256Digest? model)
    {
        lock (_gate)
        {
            return _state.Runs.FirstOrDefault(run => run.RunId == runId).Seen?.MayReveal(round) == false ? SeenRun.SpentWords(round)
                : model is { } start && _state.Opened.Count(opened => opened == start) >= SeenRun.RevealsMax ? SeenRun.SpentModelWords
                : null;
        }
    }

    public bool Reveal(string runId, RoundNumber round, Sha256Digest? model = null, double inverseSquare = 0) =>
        RevealSum(runId, round, model, inverseSquare, sum: null);

    public IReadOnlyList<OpenedSum> Sums => _gate.Read(() => _state.Sums);

    public byte[]? GetTagKey(ISecretRandomness secrets)
    {
        lock (_gate)
        {
            if (_state.TagKey is null)
            {
                var key = new byte[SiteState.TagKeyLength];
                secrets.Fill(key);
                Change(_state with { TagKey = key }, mustBeSaved: false);
            }

            return _state.TagKey;
        }
    }

    public bool RevealSum(string runId, RoundNumber round, Sha256Digest? model, double inverseSquare, OpenedSum? sum)
    {
        lock (_gate)
        {
            if (inverseSquare == 0 && sum is not null && _state.Sums.Any(known => known.Id == sum.Id))
            {
                return true;
            }

            if (RevealFlaw(runId, round, model) is not null || !CanSpend(inverseSquare))
            {
                return false;
            }

            int index = IndexOf(runId);
            SeenRun seen = index < 0 ? new SeenRun(default, null) : _state.Runs[index].Seen;
            List<(string RunId, SeenRun Seen)> runs = [.. _state.Runs];
            (string, SeenRun) noted = (runId, seen with { Revealed = round, Reveals = round == seen.Revealed ? seen.Reveals + 1 : 1 });
            if (index < 0)
            {
                runs.Add(noted);
            }
            else
            {
                runs[index] = noted;
            }

            // Honest runs often share an initial model, such as all zeros, so the starting model of round 1 is not recorded.
            // The exception is a model that an earlier unmasked sum started from: a trained model is unique to one run, so
            // using it as an initial model counts as a rollback.
            IReadOnlyList<Sha256Digest> opened = model is { } start && (round.Value > 1 || _state.Opened.Contains(start)) ? [.. _state.Opened.Append(start).TakeLast(OpeningsMax)] : _state.Opened;
            SiteState next = _state with
            {
                Runs = [.. runs.TakeLast(RunsMax)],
                Spent = _state.Spent.With(inverseSquare),
                Opened = opened,

                // The sums of first rounds need room too.
                Sums = sum is null ? _state.Sums : [.. _state.Sums.Append(sum).TakeLast(OpeningsMax + RunsMax)],
            };
            return Change(next, mustBeSaved: true);
        }
    }

    bool ISiteMemory.AdmitCohort(Sha256Digest subject, IEnumerable<ClientId> cohort)
    {
        var own = Sha256Digest.Of(Encoding.UTF8.GetBytes($"{subject} {string.Join(' ', cohort.Order())}"));
        lock (_gate)
        {
            return _state.Cohorts.Contains(own) || (_state.Cohorts.Count(entry => entry == subject) < SeenRun.RevealsMax
                && Change(_state with { Cohorts = [.. _state.Cohorts, own, subject] }, mustBeSaved: true));
        }
    }

    public string? Commit(string runId, ClientMessage.RoundCommitted committed)
    {
        lock (_gate)
        {
            int index = IndexOf(runId);
            if (index < 0)
            {
                return null;
            }

            SeenRun seen = _state.Runs[index].Seen, after = seen.After(committed);
            if (after == seen)
            {
                return null;
            }

            (string RunId, SeenRun Seen)[] runs = [.. _state.Runs];
            runs[index] = (runId, after);
            bool isBatched = _batched.Contains(runId), mayWait = after.Flaw is null && (isBatched || FlushSoon is not null);
            Change(_state with { Runs = runs }, mustBeSaved: false, mayWait);
            if (mayWait && !isBatched)
            {
                FlushSoon?.Invoke();
            }

            return seen.Flaw is null ? after.Flaw : null;
        }
    }

    private bool CanSpend(double inverseSquare) => inverseSquare == 0 || Affords?.Invoke(_state.Spent.With(inverseSquare)) != false;

    private int IndexOf(string runId)
    {
        int index = _state.Runs.Count - 1;
        while (index >= 0 && _state.Runs[index].RunId != runId)
        {
            index--;
        }

        return index;
    }

    private bool Change(SiteState next, bool mustBeSaved, bool mayWait = false)
    {
        _unsaved = mayWait && _unsaved < UnsavedMax ? _unsaved + 1 : 0;
        bool isSaved = _unsaved > 0 || (save?.Invoke(next) ?? true);
        if (isSaved || !mustBeSaved)
        {
            // Apply the new state even if it could not be saved; it then lasts until this process exits.
            _state = next;
        }

        return isSaved;
    }

    private sealed class Batching(SiteMemory memory, string runId) : IDisposable
    {
        public void Dispose()
        {
            lock (memory._gate)
            {
                if (memory._batched.Remove(runId))
                {
                    memory.Flush();
                }
            }
        }
    }
}

/// <summary>The persistent record of a site's runs and privacy cost.</summary>
/// <param name="Day">The most recent day on which the site started a round.</param>
/// <param name="Runs">The site's runs, in the order in which it joined them; at most <see cref="SiteMemory.RunsMax"/>.</param>
internal sealed record SiteState(
    DateOnly Day, int BegunToday, (string RunId, RoundNumber Round) LastBegun, IReadOnlyList<(string RunId, SeenRun Seen)> Runs, SpentPrivacy Spent = default)
{
    public const int TagKeyLength = 32;

    /// <summary>
    /// The starting model of each unmasked sum, oldest first; at most <see cref="SiteMemory.OpeningsMax"/>. Initial models are
    /// not included.
    /// </summary>
    public IReadOnlyList<Sha256Digest> Opened { get; init; } = [];

    /// <inheritdoc cref="ISiteMemory.Sums"/>
    public IReadOnlyList<OpenedSum> Sums { get; init; } = [];

    /// <summary>Two entries for each cohort of a masked study, for the cohort and for the study. None is ever removed.</summary>
    public IReadOnlyList<Sha256Digest> Cohorts { get; init; } = [];

    public byte[]? TagKey { get; init; }

    public static SiteState Empty { get; } = new(default, 0, default, []);
}
