using FedActors.Analyses.Pooling;

namespace FedActors.Configuration.Tabular;

/// <summary>Applies the <see cref="FitThreshold"/> to the classes of a table or of images.</summary>
internal static class ScarceClasses
{
    /// <summary>Returns for each class whether its examples are left out.</summary>
    /// <param name="people">The people of each class among these examples.</param>
    public static bool[] FindDropped(Schema schema, IReadOnlyList<long> people)
    {
        string[] listed = schema.Scarce?.ListClasses() ?? [];
        var fit = new FitThreshold(schema.Scarce?.PeopleMin ?? 1);
        return [.. schema.Label.Classes.Zip(people, (name, own) => listed.Contains(name) && fit.IsScarce(own))];
    }

    /// <summary>The model's file repeats a finding, so it names only a class that the schema lists.</summary>
    public static Finding[] Report(SchemaLabel label, string[] ofFew, FitThreshold fit) =>
        [.. ofFew.Select(name => new Finding.ScarceClass(label.Name, label.Classes.Contains(name) ? name : null, fit.PeopleMin))
            .Distinct()];

    /// <summary>Returns the classes that some people have, but too few, in a source with the examples of all sites.</summary>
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
