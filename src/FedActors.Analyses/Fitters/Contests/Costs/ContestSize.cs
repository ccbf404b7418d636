using FedActors.Analyses.Features;

namespace FedActors.Analyses.Fitters.Contests.Costs;

/// <summary>The numbers from which the costs of a contest follow.</summary>
/// <param name="Rows">The training rows of all the sites; 0 until they are counted.</param>
/// <param name="Numbers">The features that are numbers or dates.</param>
/// <param name="Levels">The levels of all categories together.</param>
/// <param name="Classes">0 for regression.</param>
internal sealed record ContestSize(int Sites, long Rows, int Numbers, int Categories, long Levels, int Texts, int Classes)
{
    /// <summary>The features that are not text.</summary>
    public int Features => Numbers + Categories;

    public int Columns => Features + Texts;

    public int Outputs => Classes > 2 ? Classes : 1;

    /// <summary>The terms of a linear model without splines and words.</summary>
    public long PlainTerms => 1 + (2L * Numbers) + Categories + Levels;

    /// <summary>Takes each column as one feature, as it is until the contest has planned more.</summary>
    public static ContestSize Measure(int sites, long rows, IReadOnlyList<StudyColumn> columns, int classes) => Measure(
        sites, rows, [.. columns.Where(column => !column.IsText).Select(column => column.Levels?.Count ?? 0)],
        columns.Count(column => column.IsText), classes);

    public static ContestSize Measure(int sites, long rows, FeaturePlan plan) => Measure(
        sites, rows, [.. plan.Features.Select(feature => feature.Levels)], plan.Inputs.Count(column => column.IsText),
        plan.Label.Classes);

    /// <param name="levels">For each feature that is not text; 0 for a number.</param>
    public static ContestSize Measure(int sites, long rows, int[] levels, int texts, int classes)
    {
        int numbers = levels.AsSpan().Count(0);
        return new(sites, rows, numbers, levels.Length - numbers, levels.Sum(count => (long)count), texts, classes);
    }
}
