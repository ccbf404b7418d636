namespace FedActors.Analyses.Scores;

/// <summary>The rules of a <see cref="DeferredComparison"/> that networks and series share.</summary>
internal static class TestComparison
{
    public const string Name = "test-comparison", PendingKind = "pending-comparison", OfferedKind = "offered-comparison";

    public const string HeadStart = "The federated model started from model.from and the own model from scratch, so a lead may "
        + "come from that start and not from the other sites.";

    private const int PeopleMin = 10, PeopleOfClassMin = 2;

    /// <summary>What a site stores until its comparison is complete.</summary>
    public static AnalysisResult Pending { get; } = Named(OwnModelComparison.Without(
        "The node is still training this site's own model. If the node has ended since, there will be no comparison."))
        with { Kind = PendingKind };

    /// <summary>What a site stores until someone asks for its comparison.</summary>
    public static AnalysisResult Offer(string run) => Named(OwnModelComparison.Without(
        $"This site's own network is trained only on request, by `fedactors site results --run {run}`."))
        with { Kind = OfferedKind };

    public static AnalysisResult None(string reason) => Named(OwnModelComparison.Without($"There is no comparison: {reason}."));

    /// <summary>Returns why a site's rows allow no comparison, as a clause, or null.</summary>
    /// <param name="trained">The outcomes of the site's other rows.</param>
    /// <param name="tested">The outcomes of the test rows.</param>
    /// <param name="groups">The group of each test row.</param>
    public static string? FindObstacle(PredictionTarget target, double[] trained, double[] tested, int[] groups)
    {
        (int classes, int known) = CountClasses(target, trained);
        int people = groups.Distinct().Count();
        int seen = tested.Zip(groups).Distinct().CountBy(row => row.First).Count(each => each.Value >= PeopleOfClassMin);
        if (known == 1)
        {
            return "this site's training rows all have one class, so it could not have trained a model alone";
        }

        // Without rows of a second class, the model that never predicts one would win with a narrow interval.
        if (people < PeopleMin || (classes > 0 && seen < 2))
        {
            string found = people < PeopleMin ? $"{people} of the {PeopleMin} {(people < groups.Length ? "people " : "")}needed"
                : $"two classes need {PeopleOfClassMin} each";
            return $"this site has too few test rows ({found}). Hold out more with data.test-share";
        }

        return null;
    }

    /// <summary>Takes the rows as <see cref="FindObstacle"/> does.</summary>
    /// <param name="predict">Trains the own model, and predicts the test rows with both models. It may add warnings.</param>
    public static AnalysisResult Of(PredictionTarget target, double[] trained, double[] tested, int[] groups,
        Func<List<string>, (Predicted Federated, Predicted Own)> predict)
    {
        if (FindObstacle(target, trained, tested, groups) is { } obstacle)
        {
            return None(obstacle);
        }

        (int classes, int known) = CountClasses(target, trained);
        try
        {
            List<string> warnings = known == classes ? []
                : [$"The own model knows only this site's {known} of the {classes} classes, which is an easier task."];
            (Predicted federated, Predicted own) = predict(warnings);
            return Named(OwnModelComparison.Of(HeldOut.Of(target, [federated]), HeldOut.Of(target, [own]), groups, isSmall: true))
                with { Warnings = warnings.Count == 0 ? null : warnings };
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return None($"a model cannot be trained on this site's rows alone: {error.Message.TrimEnd('.')}");
        }
    }

    private static (int All, int Known) CountClasses(PredictionTarget target, double[] trained) =>
        target.Kind == PredictionKind.Mean ? (0, 0) : (Math.Max(2, target.Classes), trained.Distinct().Count());

    private static AnalysisResult Named(AnalysisResult result) => result with { Name = Name, Kind = OwnModelComparison.Kind };
}
