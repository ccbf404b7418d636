using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// The questions with <c>person-privacy</c> that a data set has paid for, and their stored answers. A question is charged in
/// full before its first answer, so a crash can overcount but never undercount. Thread-safe.
/// </summary>
/// <param name="all">The data set's ledger, which private training shares.</param>
/// <param name="data">Null if the data set is no longer offered.</param>
internal sealed class PrivateLedger(string state, ExampleLedger all, DataSetRules rules, DataOptions? data)
{
    public const string Folder = "private", OfferFile = $"{Folder}/count-offer-ledger.json";

    private readonly Lock _gate = all.Gate;
    private readonly Reservations _reservations = new(state);
    private readonly ExampleLedger _offered = ExampleLedger.Open(state, data, all.Gate, OfferFile);
    private readonly Dictionary<string, WeakReference<AnswerBook>> _books = [];

    public double Delta => rules.ExampleBudget?.Delta ?? PersonPrivacy.DeltaDefault;

    public double Spent => EpsilonOf(all, []);

    /// <summary>The state of the data set's budget; null if it has no limit.</summary>
    public BudgetBalance? Total => Balance(all, rules.ExampleBudget, []);

    /// <summary>The state of the standing offer; null if there is none.</summary>
    public BudgetBalance? Offer => Balance(_offered, OfferBudget, []);

    /// <summary>The runs that have been answered, oldest first.</summary>
    public IReadOnlyList<PaidRun> Runs => _gate.Read(() => Paid.DistinctBy(each => (each.Run, each.Question)).ToArray());

    /// <summary>The runs that are about to be charged.</summary>
    public IReadOnlyList<PaidRun> Reserved => _reservations.Runs;

    private List<PaidRun> Paid => field ??= [.. ReadRuns(state)];

    private ExampleBudget? OfferBudget => rules.CountOffer is { } most ? new(most, Delta) : null;

    public static string LocateRuns(string state) => Path.Combine(state, Folder, "runs.jsonl");

    /// <summary>Skips lines cut off by a crash. <see cref="LedgerCheck"/> notices if an answered question is lost.</summary>
    public static IEnumerable<PaidRun> ReadRuns(string state) => JsonLines.Read(LocateRuns(state), PrivateJson.Default.PaidRun)
        .OfType<PaidRun>()
        .Where(run => run is { Run: not null, Question: not null } && new PersonPrivacy(run.Epsilon, run.Delta).IsValid());

    /// <summary>Returns why the run's unit does not fit the stored answers or the charges so far, or null.</summary>
    public string? ValidateUnit(PaidRun run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        return Paid.Exists(each => each.Subject == run.Subject && each.Unit is not null && each.Unit != run.Unit)
            ? "the site's stored answers to this run were drawn for another data.csv.group. To pay for new answers, "
                + "start the run with another random seed (--set seed=NUMBER)"
            : all.ValidateUnit(UnitCounts.Examples with { Unit = run.Unit! });
    }

    /// <summary>Returns what a run would cost, or null if no budget limits it. It charges nothing.</summary>
    public SitePrivacy? Quote(PaidRun run, int colluders)
    {
        using Lock.Scope turn = _gate.EnterScope();
        (Account[] accounts, PrivacyEvent cost) = (AccountsOf(run), CostOf(run.Epsilon, run.Delta));
        BudgetBalance? Tightest(params PrivacyEvent[] more) =>
            accounts.Select(each => Balance(each.Ledger, each.Budget, more)).MinBy(each => each?.Left ?? double.MaxValue);
        Dictionary<string, DateOnly> stored = Paid.Where(each => each.Subject == run.Subject && (each.IsOffer || !run.IsOffer))
            .DistinctBy(each => each.Question).ToDictionary(each => each.Question!, each => each.Day);
        return Tightest() is not { } before ? null : new(colluders, before, Tightest(cost)!, stored, Excess(accounts, run))
        {
            HasGroups = run.Unit != ProtectedUnit.Row
                && Paid.TrueForAll(each => each.Subject != run.Subject || each.Unit == run.Unit),
        };
    }

    /// <summary>Makes sure that <see cref="Pay"/> will accept the run whatever other runs spend, or returns why not.</summary>
    public ReservationRefusal? Reserve(PaidRun run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        ReservationRefusal? refusal = Refusal(run);
        if (refusal is null && Due(run) is not [])
        {
            _reservations.Add(run);
        }

        return refusal;
    }

    /// <summary>Frees what was reserved at an address, except for the run that goes on there.</summary>
    public void Release(string lane, string? kept)
    {
        using Lock.Scope turn = _gate.EnterScope();
        _reservations.Remove(each => each.Lane == lane && each.Run != kept);
    }

    /// <summary>Returns the part of the budget that training must leave.</summary>
    public PrivacyEvent[] ReservedCost() => _gate.Read(() => CostOf(Holders(all, asking: null)));

    /// <summary>Pays for a run's question unless that is done, and returns its answers so far.</summary>
    /// <exception cref="QueryRefusedException">A budget is too small, or the run or the stored answers have changed.</exception>
    public AnswerBook Pay(PaidRun run, UnitCounts counts)
    {
        using Lock.Scope turn = _gate.EnterScope();
        List<PaidRun> same = Paid.FindAll(each => each.Question == run.Question);
        string? refusal = Refusal(run)?.Reason
            ?? Due(run).Select(each => each.Ledger.Charge([CostOf(run.Epsilon, run.Delta)], counts, each.Budget))
                .FirstOrDefault(why => why is not null);
        if (refusal is not null)
        {
            throw new QueryRefusedException(refusal);
        }

        if (same is [var first, ..])
        {
            Array.ForEach(AccountsOf(run), account => account.Ledger.Widen(counts));
            run = run with { IsRepeat = true, Day = first.Day, Unit = first.Unit };
        }
        else
        {
            new AnswerFile(state, run.Question!).Begin();
        }

        AnswerBook book = Open(run.Question!) ?? throw new QueryRefusedException(AnswerFile.Damage);
        JsonLines.Append(LocateRuns(state), PrivateJson.Default.PaidRun, run);
        Paid.Add(run);
        _reservations.Remove(each => each.Run == run.Run);
        return book;
    }

    private static PrivacyEvent[] CostOf(IEnumerable<PaidRun> runs) => [.. runs.Select(run => CostOf(run.Epsilon, run.Delta))];

    private static PrivacyEvent CostOf(double epsilon, double delta) =>
        new PrivacyEvent.SampledGaussian(StudyNoise.Multiplier(epsilon, delta), 1, 1);

    /// <summary>
    /// Opens a question's answers, which concurrent runs share. Lost answers are never drawn again, even for a charge: the peers
    /// would repeat theirs, and this site's noise would average out of their protection.
    /// </summary>
    /// <returns>Null if answers are lost.</returns>
    private AnswerBook? Open(string question)
    {
        if (_books.TryGetValue(question, out WeakReference<AnswerBook>? open) && open.TryGetTarget(out AnswerBook? book))
        {
            return book;
        }

        book = new AnswerFile(state, question).Open();
        if (book is not null)
        {
            _books[question] = new(book);
        }

        return book;
    }

    private Account[] AccountsOf(PaidRun run)
    {
        Account total = new("node.example-privacy.epsilon-max", all, rules.ExampleBudget);
        return run.IsOffer ? [total, new("node.policy.count-offer", _offered, OfferBudget)] : [total];
    }

    /// <summary>Returns the accounts that have not paid for a run's question yet.</summary>
    private Account[] Due(PaidRun run) => [.. AccountsOf(run)
        .Where(account => !Paid.Exists(each => each.Question == run.Question && (each.IsOffer || account.Ledger == all)))];

    /// <summary>Returns one reservation for each question that a ledger has yet to pay for.</summary>
    private IEnumerable<PaidRun> Holders(ExampleLedger ledger, PaidRun? asking) => Reserved
        .Where(each => each.Run != asking?.Run && each.Question != asking?.Question && Due(each).Any(due => due.Ledger == ledger))
        .DistinctBy(each => each.Question);

    private ReservationRefusal? Refusal(PaidRun run)
    {
        if (Paid.Exists(each => each.Question == run.Question) && Open(run.Question!) is null)
        {
            return new(AnswerFile.Damage, []);
        }

        string? final = Paid.Exists(each => each.Run == run.Run && each.Question != run.Question)
            ? "a run of this name has asked with other settings, sites or noise. Start it under another name"
            : ValidateUnit(run) ?? Excess(Due(run), run);
        return final is not null ? new(final, []) : (
            from account in Due(run)
            let holders = Holders(account.Ledger, run)
            where EpsilonOf(account.Ledger, CostOf(holders.Append(run))) > account.Budget?.EpsilonMax
            select new ReservationRefusal(
                $"epsilon {run.Epsilon} would exceed {account.Setting}, because another run has reserved part of it. Try again "
                + "when that run has ended", [.. holders.Select(each => each.Run)])).FirstOrDefault();
    }

    private string? Excess(Account[] accounts, PaidRun run) => accounts
        .Where(each => EpsilonOf(each.Ledger, [CostOf(run.Epsilon, run.Delta)]) > each.Budget?.EpsilonMax)
        .Select(each => $"epsilon {run.Epsilon} would exceed {each.Setting} ({Balance(each.Ledger, each.Budget, [])})")
        .FirstOrDefault();

    private double EpsilonOf(ExampleLedger ledger, PrivacyEvent[] more) =>
        GroupAccountant.ComputeEpsilon([.. ledger.ListCosts(), .. more.Select(use => new GroupEvent(use))], Delta);

    private BudgetBalance? Balance(ExampleLedger ledger, ExampleBudget? budget, PrivacyEvent[] more)
    {
        if (budget is null)
        {
            return null;
        }

        // Bisect in hundredths.
        (int none, int high) = ((int)(100 * PersonPrivacy.EpsilonMin) - 1, (int)(100 * PersonPrivacy.EpsilonMax) + 1);
        int low = none;
        while (high - low > 1)
        {
            int middle = (low + high) / 2;
            bool fits = EpsilonOf(ledger, [.. more, CostOf(middle / 100.0, PersonPrivacy.DeltaDefault)]) <= budget.EpsilonMax;
            (low, high) = fits ? (middle, high) : (low, middle);
        }

        return new(Math.Ceiling(100 * EpsilonOf(ledger, more)) / 100, budget.EpsilonMax, Delta, low == none ? 0 : low / 100.0);
    }

    private sealed record Account(string Setting, ExampleLedger Ledger, ExampleBudget? Budget);
}

/// <param name="Subject">See <see cref="PrivateStudy.Subject"/>.</param>
/// <param name="IsOffer">Whether the standing offer of counts admits the run.</param>
internal sealed record PaidRun(string Run, string Subject, double Epsilon, double Delta, bool IsMasked, bool IsOffer)
{
    public string? By { get; init; }

    /// <summary>The address at which the node follows the run; empty for the run queue.</summary>
    public string? Lane { get; init; }

    /// <summary>See <see cref="PrivateQuery.Question"/>; null until the run's sites are fixed.</summary>
    public string? Question { get; init; }

    /// <summary>The day on which the question was first asked.</summary>
    public DateOnly Day { get; init; }

    /// <summary>Whether the question had been paid for before.</summary>
    public bool IsRepeat { get; init; }

    /// <summary>What the question's noise protects; null if an earlier release first answered it.</summary>
    public ProtectedUnit? Unit { get; init; }

    /// <summary>The fewest colluders that shared noise withstands; null if no sharing is on record.</summary>
    public int? Colluders { get; init; }

    public bool IsValid() => Run is not null && Lane is not null && new PersonPrivacy(Epsilon, Delta).IsValid();
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(PaidRun))]
[JsonSerializable(typeof(NoisyAnswer))]
[JsonSerializable(typeof(BudgetBalance))]
internal sealed partial class PrivateJson : JsonSerializerContext;
