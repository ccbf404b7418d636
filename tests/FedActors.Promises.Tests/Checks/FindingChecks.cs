namespace FedActors.Promises.Tests.Checks;

/// <summary>Leakage is named, a faulty table stops the run with a question, and the advice works.</summary>
internal static class FindingChecks
{
    /// <summary>Converts creatinine from mg/dl to µmol/l.</summary>
    private const double UnitFactor = 88.4;

    private const string Leak = nameof(Row.Aftercare), Copies = "duplicates";

    public static void NamesLeakage(Kind kind, int seed)
    {
        Random random = Draws.Start(seed, "leak");
        double Reveal(Row row) => Math.Round((row.Amount ?? (row.Outcome == "yes" ? 50 : 0)) + (10 * random.NextNormal()));
        Problem clean = kind.Draw(Shape.Ordinary, seed);
        Problem leaking = clean.ChangeSites("leaking", site => site.Change(row => row with { Aftercare = Reveal(row) }));
        leaking = leaking with { Columns = [.. clean.Columns, Leak] };
        RequireNamed(Trial.Run(kind, leaking, kind.BriefRounds), Leak);

        var advised = Trial.Run(kind, leaking.Ignore(Leak), kind.BriefRounds);
        bool isMended = advised.FindNaming(Leak) is null && !advised.Result.Model.Columns.Contains(Leak);
        Promise.Require(isMended, Reason.AdviceFails, $"{advised}: the column is still used or named.");
    }

    public static void NamesReversedLabel(Kind kind, int seed)
    {
        // Trees and networks can learn a reversed label from a ward that few sites have, so these sites are alike.
        Problem clean = kind.Draw(Shape.Ordinary, seed, SiteMix.Alike);
        string[] classes = clean.Classes;
        Row Reverse(Row row) =>
            row with { Outcome = classes.FirstOrDefault(name => name != row.Outcome, ""), Died = 1 - row.Died };

        // A site must have enough test rows to be clearly worse than guessing.
        Problem larger = clean.ChangeSites("more rows", site => site with { Rows = [.. site.Rows, .. site.Fresh.Take(200)] });
        RequireSiteNamed(kind, larger, seed, "reversed", Reverse);
    }

    public static void NamesOtherUnit(Kind kind, int seed)
    {
        Problem clean = kind.Draw(Shape.Ordinary, seed);
        RequireSiteNamed(kind, clean, seed, "another unit", row => ConvertUnit(clean, row), NameConverted(clean));
    }

    public static void NamesCopies(Kind kind, int seed)
    {
        string culprit = Draws.Start(seed, "copies").Choose(Problem.SiteNames);
        Problem doubled = kind.Draw(Shape.Ordinary, seed).ChangeSites(
            $"twice at {culprit}", site => site.Name == culprit ? site with { Rows = [.. site.Rows, .. site.Rows] } : site);
        RequireQuestion(kind, doubled, kind.TakesRounds ? 1 : null, culprit, Copies);
    }

    /// <summary>A series has no other number than its label.</summary>
    public static string NameConverted(Problem problem) => problem.Forecast is null ? nameof(Row.Creatinine) : problem.Label;

    public static Row ConvertUnit(Problem problem, Row row) => problem.Forecast is null
        ? row with { Creatinine = Math.Round(UnitFactor * row.Creatinine) }
        : row with { Amount = UnitFactor * row.Amount };

    /// <summary>The advice is to correct the table, so the clean table must not give the finding.</summary>
    private static void RequireSiteNamed(
        Kind kind, Problem clean, int seed, string fault, Func<Row, Row> spoil, params string[] columns)
    {
        string culprit = Draws.Start(seed, fault).Choose(Problem.SiteNames);
        Problem faulty = clean.ChangeSites($"{fault} at {culprit}", site => site.Name == culprit ? site.Change(spoil) : site);
        RequireQuestion(kind, faulty, kind.BriefRounds, [culprit, .. columns]);

        var corrected = Trial.Run(kind, kind.Draw(Shape.Ordinary, seed));
        RunFinding? alarm = corrected.FindNaming([culprit, .. columns]);
        Promise.Require(alarm is null, Reason.FalseAlarm, $"{corrected}: {alarm?.Message}");
    }

    /// <summary>Without columns, no setting could answer, so the result names the site instead.</summary>
    private static void RequireQuestion(Kind kind, Problem faulty, int? rounds, params string[] names)
    {
        if (Exemption.NoColumns.Covers(kind))
        {
            RequireNamed(Trial.Run(kind, faulty, rounds), names);
            return;
        }

        string question = Promise.RequireStop(() => Trial.Run(kind, faulty, rounds), $"{kind.Name} on {faulty.Name}");
        bool isAsked = names.Append("data.csv.confirmed-").All(name => question.Contains(name, StringComparison.Ordinal));
        Promise.Require(isAsked, Reason.NotNamed, $"No question names {string.Join(" and ", names)}: {question}");
    }

    private static void RequireNamed(Trial trial, params string[] names) =>
        Promise.Require(
            trial.FindNaming(names) is not null, Reason.NotNamed, $"{trial}: no finding names {string.Join(" and ", names)}.");
}
