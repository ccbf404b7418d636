using FedActors.Analyses.Privacy;

namespace FedActors.Computations.Agreement;

/// <summary>A site's terms for a private study. They follow from its settings and its ledger.</summary>
/// <param name="Before">The tightest budget that applies; null for a site in a program's own process, which keeps none.</param>
/// <param name="After">The same after paying for a new question.</param>
/// <param name="Stored">The questions on the run's subject that cost nothing more, with the days of their answers.</param>
/// <param name="Excess">Why the site cannot pay for a new question, or null.</param>
internal sealed record SitePrivacy(
    int Colluders,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] BudgetBalance? Before,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] BudgetBalance? After,
    IReadOnlyDictionary<string, DateOnly> Stored,
    string? Excess = null)
{
    /// <summary>Whether <c>data.csv.group</c> identifies people. Otherwise the guarantee is for single rows.</summary>
    public bool HasGroups { get; init; }

    /// <summary>Returns the study whose noise satisfies every site.</summary>
    /// <param name="mayChange">Whether the run lets its sites change. The result has its <see cref="Study.Core"/>.</param>
    /// <exception cref="MalformedInputException">A site cannot pay, so none should.</exception>
    public static Study Merge(
        PrivateStudy run, bool isMasked, IReadOnlyList<(string Site, SiteTable Table)> sites, bool mayChange = false)
    {
        (string Site, SitePrivacy Terms)[] all = ListTerms(sites);
        Study study = Agree(run, isMasked, sites, mayChange);
        string question = run.QuestionOf(study);
        if (Array.Find(all, each => !each.Terms.CanPay(question)) is (string site, SitePrivacy poor))
        {
            throw new MalformedInputException(
                site, $"the stored answer is for other sites or colluders, and {poor.Excess}. Nothing was spent.");
        }

        Dictionary<string, BudgetBalance> budgets = all.Where(each => each.Terms.Before is not null)
            .ToDictionary(each => each.Site, each => each.Terms.FindBalance(question)!);
        return study with
        {
            Privacy = study.Privacy! with
            {
                Budgets = budgets.Count == 0 ? null : budgets,
                HasGroups = all.All(each => each.Terms.HasGroups),
                StoredOn = all.Min(each => each.Terms.Stored.TryGetValue(question, out DateOnly day) ? day : (DateOnly?)null),
            },
        };
    }

    /// <summary>Returns the study of <see cref="Merge"/> without its budgets, whether or not the sites can pay.</summary>
    public static Study Agree(
        PrivateStudy run, bool isMasked, IReadOnlyList<(string Site, SiteTable Table)> sites, bool mayChange)
    {
        (string Site, SitePrivacy Terms)[] all = ListTerms(sites);
        Study study = run.For([.. all.Select(each => each.Site)], isMasked, all.Max(each => each.Terms.Colluders));
        study = KeepPaidRecipe(run, study, all);
        return mayChange ? PrivateCore.Choose(run, study, sites) : study;
    }

    public bool CanPay(string question) => Excess is null || Stored.ContainsKey(question);

    /// <summary>Returns the site's budget once it has answered a question for which it can pay.</summary>
    public BudgetBalance? FindBalance(string question) => Stored.ContainsKey(question) ? Before : After;

    private static (string Site, SitePrivacy Terms)[] ListTerms(IReadOnlyList<(string Site, SiteTable Table)> sites)
    {
        string[] silent = [.. sites.Where(each => each.Table.Privacy is null).Select(each => each.Site)];
        return silent is [] ? [.. sites.Select(each => (each.Site, each.Table.Privacy!))] : throw new MalformedInputException(
            string.Join(", ", silent), "no privacy budget is stated. Each site must set node.example-privacy.epsilon-max.");
    }

    /// <summary>A site that has paid for the first recipe's answers must not pay again for today's.</summary>
    private static Study KeepPaidRecipe(PrivateStudy run, Study study, (string Site, SitePrivacy Terms)[] all)
    {
        Study first = study with { Recipe = PrivateRecipe.First };
        bool IsPaid(Study asked) => all.Any(each => each.Terms.Stored.ContainsKey(run.QuestionOf(asked)));
        return IsPaid(first) && !IsPaid(study) ? first.AddFindings([new Finding.EarlierRecipe([])]) : study;
    }
}
