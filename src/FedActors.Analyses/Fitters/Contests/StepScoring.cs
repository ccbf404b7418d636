using FedActors.Analyses.Features;
using FedActors.Analyses.SavedModels.AutoModels;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Forecasts the test rows from an origin in each range of steps, with the model and with the simple methods.</summary>
internal static class StepScoring
{
    private const string Sizes = "rows by step", Errors = "errors by step";

    // The model, the last value, the last season and smoothing.
    private const int Methods = 4;

    public static SumLayout AddTo(SumLayout layout, FeaturePlan plan) => ListRanges(plan).Length is > 0 and var ranges
        ? layout.Fixed(SumTopic.ErrorsByStep, Sizes, 2 * ranges).Exact(SumTopic.ErrorsByStep, Errors, Methods * ranges)
        : layout;

    public static void Answer(ContestRows rows, PlannedScorer scorer, int[] test, SumWriter sum)
    {
        foreach ((int at, StepRange range) in ListRanges(rows.Basis.Plan).Index())
        {
            (PlannedRows features, SeriesHistory history) = rows.MoveOrigins(test, range);
            int[] all = [.. Enumerable.Range(0, test.Length)];
            int[] reached = Array.FindAll(all, row => history.StepOf(rows.Sources[test[row]]) > range.First - 0.5);

            // A site whose series are too young adds its nearer steps, so that no other site is left alone in the sum.
            bool isYoung = reached.Length < Math.Min(test.Length, rows.Data.People.RowsMin(rows.Data.CellMin));
            int[] scored = isYoung ? all : reached;
            (sum.Integers(Sizes)[2 * at], sum.Integers(Sizes)[(2 * at) + 1]) = (scored.Length, isYoung ? 1 : 0);
            double[] predicted = scorer.Predict(features.Subset(scored));
            SumErrors(rows, history, Array.ConvertAll(scored, row => test[row]), predicted)
                .CopyTo(sum.Values(Errors)[(Methods * at)..]);
        }
    }

    /// <summary>Returns the ranges that every site has reached, or null if there are none.</summary>
    public static StepError[]? Read(FeaturePlan plan, SumReader total)
    {
        List<StepError> steps = [];
        foreach ((int at, StepRange range) in ListRanges(plan).Index())
        {
            if (total.Integers(Sizes).AsSpan(2 * at, 2) is not [> 0 and var rows, 0])
            {
                break;
            }

            double[] errors = [.. total.Values(Errors).Skip(Methods * at).Take(Methods)
                .Select(sum => plan.Label.Classes > 0 ? sum / rows : Math.Sqrt(sum / rows))];
            steps.Add(new StepError(
                range.First, range.Last, rows, errors[0], errors[1], plan.Series!.Season > 0 ? errors[2] : null,
                plan.Smoothing is null ? null : errors[3]));
        }

        return steps is [] ? null : [.. steps];
    }

    /// <summary>Returns the squared error of a number, or 1 for a wrong class.</summary>
    public static double MeasureMiss(PlannedLabel label, double guess, double truth) =>
        label.Classes > 0 ? Math.Min(1, Math.Abs(guess - truth)) : Math.Pow(guess - truth, 2);

    private static StepRange[] ListRanges(FeaturePlan plan) =>
        plan.StartsAtOrigin ? [.. StepRange.Divide(plan.Series!.Horizon)] : [];

    private static double[] SumErrors(ContestRows rows, SeriesHistory history, int[] test, double[] predicted)
    {
        FeaturePlan plan = rows.Basis.Plan;
        double[][] guesses = [.. test.Zip(predicted.Chunk(plan.Label.Outputs), (row, values) =>
        {
            int source = rows.Sources[row];
            (Track labels, double origin) = (history.TrackOf(plan.Label.Column.Name, source), history.OriginOf(source));
            double repeated = labels.RepeatSeason(history.Times[source], origin, plan.Series!.MainCycle);
            double last = labels.Latest(origin);
            return (double[])[Decide(plan.Label, values), last, repeated, history.SimpleForecasts?[source].Smoothed ?? last];
        })];

        // Sorted terms have the same sum in any order of the rows.
        return [.. Enumerable.Range(0, Methods).Select(method =>
            test.Zip(guesses, (row, own) => MeasureMiss(plan.Label, own[method], rows.Outcomes[row])).Order().Sum())];
    }

    private static double Decide(PlannedLabel label, double[] values) => label.Classes switch
    {
        0 => values[0],
        2 => Math.Round(values[0]),
        _ => Array.IndexOf(values, values.Max()),
    };
}
