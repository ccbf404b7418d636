using FedActors.Analyses.Pooling;

namespace FedActors.Configuration.Tabular;

/// <summary>Applies the <see cref="FitThreshold"/> to the classes of a source that holds the examples of all sites.</summary>
internal static class PooledClasses
{
    /// <summary>Returns the classes that some people have, but too few.</summary>
    /// <exception cref="MalformedInputException">Fewer than two classes remain without them.</exception>
    public static string[] Check(string source, SchemaLabel label, IReadOnlyList<long> people, FitThreshold fit)
    {
        string[] ofFew = [.. label.Classes.Where((_, at) => people[at] > 0 && fit.IsScarce(people[at]))];
        int frequent = people.Count(each => !fit.IsScarce(each));
        if (ofFew is [var first, ..] && RareClasses.ValidateOutcome(label.Name, first, frequent, fit) is { } refusal)
        {
            throw new MalformedInputException(source, $"{refusal} If the data are not about people, set data.cell-min = 1.");
        }

        return ofFew;
    }
}
