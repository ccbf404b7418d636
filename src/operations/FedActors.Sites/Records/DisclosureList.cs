using static FedActors.Sites.Records.MaskEffect;

namespace FedActors.Sites.Records;

/// <summary>
/// What a run sends from a site's rows. The approval request, the site's log and the table in
/// docs/reference/data-protection.md are generated from this list. See decision 90.
/// </summary>
internal static class DisclosureList
{
    private const string Variety =
        "whether a column has at most 20 different numbers, and the order by frequency of more than 100 categories";

    public const string ClassSums = "each class's count and sum of the last layer's inputs, and the sum of their products";

    private static readonly SendingRuns Automatic = SendingRuns.Rounds.Where(
        "Automatic training", run => run.Method.Automatic is { Validates: true });

    private static readonly SendingRuns Tables =
        SendingRuns.Rounds.Where("Training on a table", run => run.AgreesOnColumns).IfAllowed(SiteMetrics.Columns);

    private static readonly SendingRuns UnmaskedTests =
        SendingRuns.RoundsWithoutNoise.Where("Training without masks or noise", run => !run.Protection.IsMasked);

    private static readonly SendingRuns MaskedTests =
        SendingRuns.RoundsWithoutNoise.Where("Masked training without noise", run => run.Protection.IsMasked);

    private static readonly DisclosedItem[] OfRounds =
    [
        new(Tables, None, "column names, types and orders of magnitude, and the names of categories and classes"),
        new(Tables, None, Variety),
        new(new SendingRuns("Training a network on a table, without masks", MayReportPeaks).IfAllowed(SiteMetrics.ColumnSums),
            None, "whether many values lie beyond five standard deviations"),
        new(new SendingRuns(Tables.Name, request => Tables.Includes(request) && request.Columns is not null)
                .IfAllowed(SiteMetrics.ColumnSums),
            Hidden, "counts, means, standard deviations and a coarse histogram of each column"),
        new(SendingRuns.Rounds.Where("Training in rounds", run => !run.Method.IsEvaluation), Hidden, "one model update per round")
        {
            Remark = "In [automatic training](training.md#what-leaves-a-site), it is close to a gradient",
        },
        new(SendingRuns.Rounds.Where("The evaluation of a network", run => run.Method.IsEvaluation), None,
            "one update of zeros, which confirms that the site takes part"),
        new(SendingRuns.Rounds.IfAllowed(SiteMetrics.Examples | SiteMetrics.Steps), None,
            "the number of training rows and steps, and any limit on its batches"),
        new(SendingRuns.Rounds.Where("Training in rounds", run => !run.Method.IsEvaluation), None,
            "how many layers it trains, if it lacks the memory for all"),
        new(SendingRuns.Rounds.Where(
                    "Training without masks or client-level noise",
                    run => run is { Protection: { IsMasked: false, Privacy: null }, Method.IsEvaluation: false })
                .IfAllowed(SiteMetrics.TrainLoss | SiteMetrics.GlobalLoss | SiteMetrics.GlobalAccuracy),
            None, "loss and accuracy on the training rows"),
        new(SendingRuns.RoundsWithoutNoise.IfAllowed(SiteMetrics.TestLoss | SiteMetrics.TestAccuracy | SiteMetrics.TestScores),
            Hidden, "loss, accuracy and counts of right and wrong predictions on the test rows")
        {
            Remark = "The counts include a confusion matrix and a histogram of the predictions",
        },
        new(new SendingRuns(UnmaskedTests.Name, request => UnmaskedTests.Includes(request) && request.CellMin > 1)
                .IfAllowed(SiteMetrics.TestScores),
            None, "if node.policy.cell-min-scope is all-sites, also small test counts in a masked sum of at least three sites, "
                + "from which the seed node or an operator can work them out by subtracting the other sites' unmasked reports"),
        new(Automatic.IfAllowed(SiteMetrics.TestLoss), Hidden,
            "the loss on validation rows of each round's model, or of an earlier best one, which the store keeps")
        {
            Remark = "It is the mean over about a seventh of the training rows. Without masks, the store has each site's own",
        },
        new(Automatic.Where("Automatic training of a network", run => run.Method.Model.MayHaveStatistics)
                .IfAllowed(SiteMetrics.TestLoss),
            Hidden, "in some rounds, if the model has batch normalisation, that loss with this site's own statistics")
        {
            Remark = "The statistics themselves [stay at the site](deep-networks.md#batch-normalisation)",
        },
        new(Automatic.Where("Automatic training of a network, with `own-sums`", run => run.Method.Model.IsOfProcess)
                .IfAllowed(SiteMetrics.TestLoss),
            Hidden, $"in some rounds, if this site permits own-sums, {ClassSums}, which masks do not hide if no other site has "
                + "the class")
        {
            Remark = "They [replace the update](training.md#the-last-layer-is-fitted-to-sums), and omit small classes",
        },
        new(Automatic.Where("Automatic training without a table", run => !run.AgreesOnColumns).IfAllowed(SiteMetrics.Columns),
            None, "which of the model's classes this site holds"),
        new(MaskedTests.Where("Masked automatic training", run => run.Method.Automatic is not null)
                .IfAllowed(SiteMetrics.TrainLoss),
            Hidden, "the size of each update"),
        new(MaskedTests.Where("Masked automatic training", run => run.Method.Automatic is not null)
                .IfAllowed(SiteMetrics.TrainLoss),
            None, "a notice if the trainer's update is faulty")
        {
            Remark = "See [broken trainers](changing-sites.md#if-a-sites-trainer-is-broken)",
        },
        new(MaskedTests.IfAllowed(SiteMetrics.TestScores), None,
            "a notice if the model is worse than guessing here, if the policy allows this site's own scores")
        {
            Remark = "See [faulty data](evaluation.md#if-a-sites-data-are-faulty)",
        },
        new(SendingRuns.Rounds.Where("A script with metrics", run => run.Method.WantsMetrics).IfAllowed(SiteMetrics.NamedMetrics),
            Hidden, "the metrics that the script reports for its training and for each round's model on the test data"),
        new(SendingRuns.Rounds.Where("A script with metrics", run => run.Method.WantsMetrics), None,
            "a notice if the code has no examples for a round, or if its update exceeds the limit on values, and by which power "
            + "of 16"),
    ];

    private static readonly DisclosedItem[] BeforeSums =
    [
        new(SendingRuns.Exact, None, "the names and types of the columns, and the names of their categories"),
        new(SendingRuns.Exact, None, "for each numeric column, its order of magnitude and whether it holds only 0 and 1"),
        new(SendingRuns.Exact, None, Variety),
        new(new("Any run on a table", request => request.Description.Study is not null || Tables.Includes(request)), None,
            "whether the node has lost its record of runs and, in an exact run, whether it recognises its rows and roughly how "
            + "many it holds back"),
        new(new("Any run on a table", request => request.Description.Study is not null || Tables.Includes(request)), None,
            "the columns whose unit the site has confirmed, and whether it has confirmed its label"),
        new(SendingRuns.Contests, None, "whether the node has the memory for its table, and otherwise the share that fits"),
        new(SendingRuns.Contests.Where("`auto` with a time column", run => run.Data.TimeColumn is not null), None,
            "the name of the site's group column"),
        new(SendingRuns.Private, None, "whether the site offers these columns, and the state of its privacy budget"),
        new(SendingRuns.BySite, OwnSlot,
            "this site's individual statistics, because the run groups by site, uses the site as a model term or leaves one "
                + "site out"),
    ];

    private static readonly DisclosedItem OfVersions = new(
        new("Brought code, with `other-versions`", request => request.Code?.OtherVersions is not null), None,
        "the installed versions that differ from those that the code states");

    private static readonly DisclosedItem OfComparison = new(
        new("An exact run on a table", request => SendingRuns.Exact.Includes(request) || Tables.Includes(request)), None,
        "if any site withholds its own values, keyed tags that show only how many values two sites share")
    {
        Remark = "See [values of one site](tables.md#values-of-one-site)",
    };

    private static readonly DisclosedItem OfMachine = new(new("Any run", _ => true), None,
        "unless node.policy.tell-machine is false, the machine's cores, memory and device, and the speed and times of its tasks")
    {
        Remark = "The machine is also reported without a run. See [the view of nodes](monitoring.md#the-view-of-nodes)",
    };

    private static readonly Dictionary<SumTopic, DisclosedItem> OfSums =
        Enum.GetValues<SumTopic>().ToDictionary(topic => topic, Describe);

    public static IReadOnlyList<DisclosedItem> All { get; } =
    [
        .. OfRounds, .. BeforeSums, OfComparison, .. Enum.GetValues<SumTopic>().Select(topic => OfSums[topic]), OfVersions,
        OfMachine,
    ];

    /// <summary>Returns everything that a run may send from this site.</summary>
    public static IEnumerable<string> ListFor(SiteRequest request) =>
        All.Where(item => item.Runs.Includes(request)).Select(item => item.Describe(request.Description.Protection.IsMasked));

    /// <summary>Returns what one answer holds, in the words of the run's request.</summary>
    /// <param name="allowed">What the site's policy allows. The fields of other figures hold only zeros.</param>
    public static string[] ListFor(IEnumerable<SumLayout> answer, bool isMasked, SiteMetrics allowed) =>
    [
        .. from topic in answer.SelectMany(layout => layout.ListTopics()).Distinct()
           where OfSums[topic].Runs.IsAllowedBy(allowed)
           select OfSums[topic].Describe(isMasked),
    ];

#pragma warning disable CS8524 // Without a default arm, a topic that is not described here is a compile error.
    private static DisclosedItem Describe(SumTopic topic) => topic switch
#pragma warning restore CS8524
    {
        SumTopic.Presence => new(
            new("Analyses, trees, `auto` and any run with `validation`",
                request => SendingRuns.Exact.Includes(request) || SendingRuns.Scored.Includes(request)),
            Hidden, "whether the site contributes to a sum"),
        SumTopic.Rows => new(
            SendingRuns.Exact, Hidden, "the numbers of analysed and incomplete rows, and of each column's missing values"),
        SumTopic.OwnRows => new(SendingRuns.Exact, OwnSlot,
            "whether this site holds rows back, and its own numbers of rows and people if its policy allows"),
        SumTopic.Expressions => new(SendingRuns.Expressions, Hidden,
            "for any expressions, the number of rows that meet each condition, and summed products of the parts")
        {
            Remark = "See [expressions](#expressions)",
        },
        SumTopic.Description => new(
            SendingRuns.Description, Hidden, "counts, sums, squares and counts below trial quartiles for each column and group"),
        SumTopic.OwnGroups => new(
            SendingRuns.Description, OwnSlot, "the mean, spread and quartiles of a group that has all of this site's rows"),
        SumTopic.Terms => new(
            SendingRuns.Formulas, Hidden, "sums of the variables, and counts by level, by stratum and below trial knots"),
        SumTopic.Glm => new(SendingRuns.Glm, Hidden, "the deviance, its gradient and weighted products of the terms")
        {
            Remark = "The products are the matrix X′WX",
        },
        SumTopic.Events => new(SendingRuns.Survival, Hidden,
            "the size of the times, counts of events and censored rows by time, whether any is small, the number of repeated "
            + "rows, and sums for the log-rank test and for clustered errors"),
        SumTopic.Cox => new(SendingRuns.Cox, Hidden,
            "the likelihood, sums and products of the terms of rows at risk, counts by risk, the number of repeated rows, and "
            + "whether the events look sound"),
        SumTopic.Reversal => new(
            SendingRuns.Regressions, OwnSlot, "whether this site's outcome looks reversed, if its policy allows own scores"),
        SumTopic.Folds => new(SendingRuns.Validated, Hidden, "the size of each fold, and the other sums again without each fold"),
        SumTopic.Labels => new(
            SendingRuns.Models, Hidden, "the numbers of training, validation and test rows, and the label's classes or size"),
        SumTopic.Quantiles => new(SendingRuns.Models, Hidden, "counts of each number's values in trial bins"),
        SumTopic.Features => new(SendingRuns.Contests, Hidden,
            "the label's sign and share of zeros, the spacing and rough period of dates, and each feature's mean and spread"),
        SumTopic.Words => new(
            SendingRuns.Contests, Hidden, "with the permission free-text, counts of hashed words, which can reveal the words"),
        SumTopic.Products => new(
            SendingRuns.Contests, Hidden, "with masks or the permission unmasked-histograms, products of the features"),
        SumTopic.Gradients => new(SendingRuns.Contests, Hidden,
            "the gradients of each linear candidate in up to five folds, also those of any hashed words"),
        SumTopic.Histograms => new(SendingRuns.Models, Hidden,
            "with masks or the permission unmasked-histograms, the losses of the trees and of up to five trial models, and a "
                + "histogram of each feature for every tree node, in which a bin might describe a single row"),
        SumTopic.ValidationLosses => new(SendingRuns.Contests, Hidden,
            "each candidate's losses on the training and the validation rows, whose totals are stored"),
        SumTopic.Seasons => new(SendingRuns.Forecasts, Hidden,
            "seasonal sums: the series' rows and deviations from their trends at each point of the season"),
        SumTopic.Scores => new(SendingRuns.Scored.IfAllowed(SiteMetrics.TestScores), Hidden,
            "sums of the errors on held-out rows, and counts of those rows by prediction")
        {
            Remark = "The folds of a network are masked if at least three sites take part",
        },
        SumTopic.OwnScores => new(SendingRuns.Scored.IfAllowed(SiteMetrics.TestScores), OwnSlot,
            "this site's own scores on held-out rows, if its policy allows"),
        SumTopic.Appraisal => new(SendingRuns.Contests.IfAllowed(SiteMetrics.TestScores), Hidden,
            "the rise of the test loss if a column is shuffled, and the errors of repeating an earlier label"),
        SumTopic.ErrorsByStep => new(SendingRuns.Forecasts.IfAllowed(SiteMetrics.TestScores), Hidden,
            "the test errors of the model and of three simple forecasts, by step of the horizon"),
        SumTopic.Correlations => new(SendingRuns.Forecasts.IfAllowed(SiteMetrics.TestScores), Hidden,
            "the correlation of each planned column with the label on the test rows"),
        SumTopic.PairedLosses => new(SendingRuns.Comparisons.IfAllowed(SiteMetrics.TestScores), Hidden,
            "the numbers of test rows and people that neither of two models has seen, and sums of both models' losses on them")
        {
            Remark = "A sum can have fewer than three sites if all of them allow their own scores",
        },
        SumTopic.EarlierFit => new(SendingRuns.Comparisons.IfAllowed(SiteMetrics.TestScores), Hidden,
            "whether the earlier model still fits the site's rows, or predicts the opposite"),
        SumTopic.OwnEarlierFit => new(SendingRuns.Comparisons.IfAllowed(SiteMetrics.TestScores), OwnSlot,
            "whether the earlier model no longer fits this site's rows, if its policy allows own scores"),
        SumTopic.NoisyScales => new(
            SendingRuns.Private, Hidden, "counts with noise of the magnitudes of any number without stated bounds"),
        SumTopic.NoisySums => new(SendingRuns.Private, Hidden, "sums with noise: counts, moments, gradients or histograms"),
        SumTopic.NoisyChecks => new(
            SendingRuns.PrivateModels, Hidden, "sums with noise of the model's errors, predictions and test scores"),
        SumTopic.OwnNoisyFigures => new(SendingRuns.PrivateModels, OwnSlot,
            "this site's own figures with noise: each number's magnitude, and class counts by prediction"),
        SumTopic.OfOtherMethod => new(SendingRuns.OtherMethods, Hidden, "the sums that the installed method defines")
        {
            Remark = "The log has their names. Masks do not hide a value to which only one site adds",
        },
    };

    private static bool MayReportPeaks(SiteRequest request) => Tables.Includes(request) && request.Columns is not null
        && request.Description is { Protection.IsMasked: false, Method.Model.Kind: var kind }
        && (ClippingCheck.Matters(kind, isOfVector: false) || ClippingCheck.Matters(kind, isOfVector: true));
}
