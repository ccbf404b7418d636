using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>
/// The questions with <c>person-privacy</c> that a data set has paid for, and their stored answers. A question is charged in
/// full before its first answer, so a crash can overcount but never undercount. Thread-safe.
/// </summary>
/// <param name="all">The data set's ledger, which private training shares.</param>
internal sealed class PrivateLedger(string state, ExampleLedger all, DataSetRules rules)
{
    public const string Folder = "private";

    private static readonly RdpAccountant Accountant = new();

    private readonly Lock _gate = all.Gate;
    private readonly Reservations _reservations = new(state);
    private readonly ExampleLedger _offered = new(Path.Combine(state, Folder, "count-offer-ledger.json"));
    private readonly Dictionary<string, WeakReference<AnswerBook>> _books = [];

    public double Delta => rules.ExampleBudget?.Delta ?? PersonPrivacy.DeltaDefault;

    public double Spent => Accountant.Epsilon(all.Spent, Delta);

    /// <summary>The state of the data set's budget; null if it has no limit.</summary>
    public BudgetBalance? Total => Balance(all, rules.ExampleBudget, []);

    /// <summary>The state of the standing offer; null if there is none.</summary>
    public BudgetBalance? Offer => Balance(_offered, OfferBudget, []);

    /// <summary>The runs that have been answered, oldest first.</summary>
    public IReadOnlyList<PaidRun> Runs => _gate.Read(() => Paid.DistinctBy(each => (each.Run, each.Question)).ToArray());

    /// <summary>The runs that are about to be charged.</summary>
    public IReadOnlyList<PaidRun> Reserved => _reservations.Runs;

    private List<PaidRun> Paid => field ??= [.. JsonLines.Read(PathOf("runs"), PrivateJson.Default.PaidRun).OfType<PaidRun>()];

    private ExampleBudget? OfferBudget => rules.CountOffer is { } most ? new(most, Delta) : null;

    /// <summary>Returns what a run would cost, or null if no budget limits it. It charges nothing.</summary>
    public SitePrivacy? Quote(PaidRun run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        (Account[] accounts, PrivacyEvent cost) = (AccountsOf(run), CostOf(run.Epsilon, run.Delta));
        BudgetBalance? Tightest(params PrivacyEvent[] more) =>
            accounts.Select(each => Balance(each.Ledger, each.Budget, more)).MinBy(each => each?.Left ?? double.MaxValue);
        Dictionary<string, DateOnly> stored = Paid.Where(each => each.Subject == run.Subject && (each.IsOffer || !run.IsOffer))
            .DistinctBy(each => each.Question).ToDictionary(each => each.Question!, each => each.Day);
        return Tightest() is { } before ? new(rules.Colluders, before, Tightest(cost)!, stored, Excess(accounts, run)) : null;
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
    public AnswerBook Pay(PaidRun run)
    {
        using Lock.Scope turn = _gate.EnterScope();
        List<PaidRun> same = Paid.FindAll(each => each.Question == run.Question);
        string? refusal = Refusal(run)?.Reason
            ?? Due(run).Select(each => each.Ledger.Charge([CostOf(run.Epsilon, run.Delta)], Accountant, each.Budget))
                .FirstOrDefault(why => why is not null);
        AnswerBook book = refusal is null ? Open(run.Question!, isNew: same is []) : throw new QueryRefusedException(refusal);
        run = same is [var first, ..] ? run with { IsRepeat = true, Day = first.Day } : run;
        JsonLines.Append(PathOf("runs"), PrivateJson.Default.PaidRun, run);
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
    private AnswerBook Open(string question, bool isNew)
    {
        if (_books.TryGetValue(question, out WeakReference<AnswerBook>? open) && open.TryGetTarget(out AnswerBook? book))
        {
            return book;
        }

        void Save(NoisyAnswer answer) => JsonLines.Append(PathOf(question), PrivateJson.Default.NoisyAnswer, answer);
        if (isNew)
        {
            // This line tells a question without answers from an emptied file.
            Save(new("paid", 0, []));
        }

        NoisyAnswer[] lines = [.. JsonLines.Read(PathOf(question), PrivateJson.Default.NoisyAnswer)!];
        _books[question] = new(book = lines is not [] && lines.All(line => line is not null) ? new(lines, Save)
            : throw new QueryRefusedException("the site's stored answers are damaged. Start the run with another random seed"));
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
        string? final = Paid.Exists(each => each.Run == run.Run && each.Question != run.Question)
            ? "a run of this name has asked with other settings, sites or noise. Start it under another name"
            : Excess(Due(run), run);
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

    private double EpsilonOf(ExampleLedger ledger, PrivacyEvent[] more) => Accountant.Epsilon([.. ledger.Spent, .. more], Delta);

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

    private string PathOf(string name) => Path.Combine(state, Folder, $"{name}.jsonl");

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

    public bool IsValid() => Run is not null && Lane is not null && new PersonPrivacy(Epsilon, Delta).IsValid();
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(PaidRun))]
[JsonSerializable(typeof(NoisyAnswer))]
[JsonSerializable(typeof(BudgetBalance))]
internal sealed partial class PrivateJson : JsonSerializerContext;
