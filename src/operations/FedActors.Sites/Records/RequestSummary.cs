namespace FedActors.Sites.Records;

/// <summary>Describes a request in plain language for the approver and for the site's log.</summary>
internal static class RequestSummary
{
    private const string ProtectionHeading = "Protection", LeavingHeading = "What leaves", Separator = "; ";

    /// <summary>Returns the headings and their text. The text includes operator input, so callers must escape it.</summary>
    public static IReadOnlyList<(string Heading, string Text)> Of(SiteRequest request)
    {
        RunDescription run = request.Description;
        string asker = run.Signed is { } text && SignedRequest.Verify(text) is { } signed
            ? $"{signed.By}, in the project {signed.Terms.Name}"
            : run.RequestedBy ?? "the operators of the seed nodes";
        return
        [
            ("Run", run.Purpose is { } purpose ? $"{run.Run}: {purpose}" : run.Run),
            ("Asked by", $"{asker} of the federation {request.Federation}"),
            ("Data", request.DataSet == SiteRequest.DefaultDataSet ? "this site's default data set"
                : $"the data set {request.DataSet}"),
            .. run.Study switch
            {
                null => OfTraining(request),
                { Privacy: { } privacy } plan => OfPrivate(request, new(request, plan), privacy),
                var plan => OfStudy(request, new(request, plan)),
            },
            .. request.CloseTo is not { } close
                ? Array.Empty<(string, string)>() : [("Close to", $"{string.Join(" and ", close)}. "
                + $"Comparing the answers can reveal fewer than {request.CellMin} of this site's rows")],
        ];
    }

    /// <summary>
    /// Formats a section's text as lines that are safe to display. Only the two sections that contain lists are split into
    /// lines; this is safe because they contain no operator input.
    /// </summary>
    public static IEnumerable<string> Lines(string heading, string text) =>
        (heading is ProtectionHeading or LeavingHeading ? text.Split(Separator) : [text]).Select(SafeText.Line);

    private static (string Heading, string Text)[] OfStudy(SiteRequest request, StudyRequestSummary study) =>
    [
        ("Rows", study.Rows()),
        ("Columns", study.Columns()),
        .. study.Analyses(),
        (ProtectionHeading, string.Join(Separator, study.Protection())),
        (LeavingHeading, Leaving(request, Threshold(request)
            + (request.Description is { Study.TrainsTrees: true, Protection.IsMasked: false } && request.CellMin > 1
                ? ", except in the histograms" : ""))),
    ];

    private static (string Heading, string Text)[] OfPrivate(
        SiteRequest request, StudyRequestSummary study, PersonPrivacy privacy) =>
    [
        ("Rows", $"{study.Rows()}; at most {Figures.Count(privacy.RowsPerPerson, "row")} of each person"
            + " (without data.csv.group, each row counts as a person)"),
        ("Columns", string.Join(", ", (request.Columns ?? []).DefaultIfEmpty("none"))),
        .. study.Analyses(),
        (ProtectionHeading, $"differential privacy for each person at up to {Figures.Count(privacy.SitesPerPerson, "site")}, "
            + $"epsilon {privacy.Epsilon} at delta {privacy.Delta:0.##e0}; "
            + DescribeSharing(request.Description.Protection.IsMasked, request.Colluders ?? privacy.Colluders)
            + DescribeAttendance(request)),
        .. request.Guarantee is { } statement
        ? [("Guarantee", $"the result will state: {statement}")]
        : Array.Empty<(string, string)>(),
        (LeavingHeading, Leaving(request)),
    ];

    private static string DescribeAttendance(SiteRequest request) => request switch
    {
        _ when !request.Description.AllowsCore() => "",
        { Description.Protection.IsMasked: true, RevealsNoisySums: false } =>
            "; the run cannot do without this site, but others may come and go",
        _ => "; unless the noise is shared, sites may come and go, and the seed node may learn this site's own noisy sums",
    };

    private static string DescribeSharing(bool isMasked, int? colluders) => (isMasked, colluders) switch
    {
        (false, _) => "answers are not masked, so this site adds all of the noise",
        (true, PersonPrivacy.AllSites) => "answers are masked, and this site adds all of the noise",
        (true, { } count) => "answers are masked, and the sites share the noise, which holds while at most "
            + $"{Figures.Count(count, "other site")} may help the seed node (node.policy.colluders)",
        _ => "answers are masked, and node.policy.colluders decides whether the sites share the noise",
    };

    private static (string Heading, string Text)[] OfTraining(SiteRequest request)
    {
        RunDescription run = request.Description;
        return
        [
            ("Rows", Rows(request)),
            ("Columns", Columns(request)),
            ("Method", Method(run.Method) + (run.Validation is not { Count: var folds } ? ""
                : $"; the model is first cross-validated by training it {folds} more times, each time leaving out one fold of "
                    + "the training rows")),
            .. CodeSummary.Of(request),
            .. run.Method.Script is { } inputs
                ? [("Script", $"{(request.Code is null ? "this site's" : "the run's")} script receives {inputs}")]
            : Array.Empty<(string, string)>(),
            (ProtectionHeading, string.Join(Separator, Protection(run.Protection))),
            (LeavingHeading, Leaving(request, request.Code is null ? Threshold(request)
                : "whatever the code hides in these, including single rows, which no threshold or mask prevents")),
        ];
    }

    private static string Rows(SiteRequest request)
    {
        DataRequest data = request.Description.Data;
        return (data.Where is { } filter ? $"rows where {filter}" : "all rows")
            + (request.Rows is { } count ? $" ({count} at present)" : "")
            + (data.Derive is { } derived ? $"; the run derives {DerivedColumn.Describe(derived)}" : "")
            + (data.TimeColumn is { } time ? $"; the latest rows by {time} are held out" : "")
            + (data.TestShare is { } share ? $"; {100 * share:0.#} % are kept for testing" : "");
    }

    private static string Columns(SiteRequest request) => request.Columns is not { } columns ? "the data are not a table"
        : $"predicts {request.Label}{(request.Description.Data.Regression == true ? ", as a number," : "")} "
            + $"from {string.Join(", ", columns)}"
            + (request.Description.Schema?.MissingWords is [_, ..] words ? $"; treats as missing: {string.Join(", ", words)}" : "");

    private static string Method(RunMethod method)
    {
        bool hasOwnLoop = method.Model.Kind is ModelKind.Flower or ModelKind.Nvflare;
        string work = hasOwnLoop ? method.Code?.Archive is null ? "training by the site's own code" : "its own training loop"
            : method.SendsGradients ? "one gradient"
            : $"{(method.Automatic is null ? "" : "between one gradient step and ")}"
                + $"{Figures.Count(method.Epochs, "epoch")} of local training";
        string layers = method.Model is { Kind: ModelKind.Mlp, Hidden: [_, ..] hidden }
            ? $" (hidden layers: {InvariantText.Join(", ", hidden)})" : "";
        if (method.IsEvaluation)
        {
            return $"evaluates an existing model of kind {SettingType.Kebab(method.Model.Kind)}{layers} on the test rows; "
                + "nothing is trained";
        }

        return $"trains a model of kind {SettingType.Kebab(method.Model.Kind)}{layers} with the strategy {method.Strategy}, "
            + $"for up to {Figures.Count(method.Rounds, "round")} of {work}"
            + (method.BatchSize > 0 && !hasOwnLoop ? $" in batches of {method.BatchSize} rows" : "")
            + (method.BestBy is { } measure ? $"; keeps the model with the best {measure}" : "");
    }

    private static IEnumerable<string> Protection(RunProtection protection)
    {
        int sitesMin = Math.Max(protection.UploadsMin, protection.Masks?.SurvivorsMin ?? 0);
        yield return protection.IsMasked
            ? $"updates are masked, so the seed node sees only sums over {sitesMin} or more sites"
            : "updates are not masked, so the seed node sees this site's own update";
        yield return $"a round needs updates from at least {Figures.Count(sitesMin, "site")}"
            + (protection.Cohort > sitesMin ? $", and aims at {protection.Cohort} or more" : "");
        if (protection.ClipNorm is { } bound)
        {
            yield return $"updates are clipped to a norm of {bound}";
        }

        yield return protection switch
        {
            { Privacy: { NoiseMultiplier: > 0 } site } =>
                $"differential privacy for the whole site, epsilon at most {site.EpsilonMax} at delta {site.Delta}",
            { ExamplePrivacy: { } row } =>
                $"differential privacy for each row, noise multiplier {row.NoiseMultiplier} at clip norm {row.ClipNorm}",
            _ => "no differential privacy, so updates and the model can reveal information about individual rows",
        };
    }

    private static string Leaving(SiteRequest request, params string[] limits) =>
        string.Join(Separator, DisclosureList.ListFor(request).Concat(limits));

    private static string Threshold(SiteRequest request) =>
        request.CellMin > 1 ? $"no name or statistic based on fewer than {request.CellMin} rows leaves the site unmasked"
        : "names and statistics may be based on a single row (node.policy.cell-min = 1)";
}
