namespace FedActors.Federation.Tasks;

/// <summary>The rows that a site holds out of its training rows for automatic training.</summary>
/// <param name="Notice">Why the site validates less than usual; null if it does not.</param>
internal sealed record ValidationSplit(int[] Train, int[] HeldOut, string? Notice)
{
    // A site holds out at most about a quarter of its people.
    private const int FoldsMin = 4;

    /// <summary>Holds out whole groups with the classes in proportion, or the latest rows.</summary>
    /// <param name="groups">Each row's person; null if each row is a person.</param>
    /// <param name="peopleMin">The disclosure threshold. The site holds out this many people at least, or none.</param>
    public static ValidationSplit Of(ExampleSet examples, int[]? groups, bool isInTimeOrder, int peopleMin)
    {
        int[] rows = [.. Enumerable.Range(0, examples.Count)], person = groups ?? rows;
        int folds = Math.Min(AutomaticTask.FoldsFor(rows.Length), People.Of(person).All / peopleMin);
        HashSet<int> held = folds < FoldsMin ? []
            : isInTimeOrder ? [.. person[^(rows.Length / folds)..]] : Drawn(examples, person, folds);
        ILookup<bool, int> sides = rows.ToLookup(row => held.Contains(person[row]));
        if (held.Count < peopleMin || 2 * sides[true].Count() > rows.Length)
        {
            return new(rows, [], "no validation rows are held out, because there are too few independent rows or the policy "
                + "withholds the exact test-loss");
        }

        bool lacksClass = examples.IsClassification
            && sides[false].Select(row => examples.Labels[row]).Except(sides[true].Select(row => examples.Labels[row])).Any();
        return new([.. sides[false]], [.. sides[true]], !lacksClass ? null
            : "the validation rows lack a rare class, whose rows are only trained on");
    }

    /// <summary>Describes automatic training at all sites of this process, which for a node is only its own.</summary>
    public static IEnumerable<string> NotesOn(FederationOptions options, SiteExamples? sites) => options.Run.Automatic switch
    {
        null => [],
        { WhyNotValidated: null } may when sites is not null && ListOwnSites(options, sites) is var own => own
            .Select(site =>
                Of(sites.Train[site], sites.Groups?[site], options.Data.IsInTimeOrder, FederationOptions.CellMinDefault).Notice)
            .OfType<string>().CountBy(notice => notice)
            .Select(same => $"at {same.Value} of {own.Length} sites, {same.Key}").Prepend($"{may}"),
        var may => [$"{may}"],
    };

    private static int[] ListOwnSites(FederationOptions options, SiteExamples sites) =>
        options.Site is { Centre: var own } && own < sites.Train.Count ? [own] : [.. Enumerable.Range(0, sites.Train.Count)];

    private static HashSet<int> Drawn(ExampleSet examples, int[] person, int folds)
    {
        int[] fold = FoldDraw.Of(examples, person, folds, seed: 0);
        IEnumerable<int> rows = Enumerable.Range(0, examples.Count);

        // A rare class is never missing from training. If it has a few people, it is not missing from validation either.
        HashSet<int> held = [.. rows.Where(row => fold[row] == 0).Select(row => person[row])];
        foreach (IGrouping<int, int> same in rows.Where(_ => examples.IsClassification).GroupBy(row => examples.Labels[row]))
        {
            IEnumerable<int> people = same.Select(row => person[row]);
            int first = person[same.MinBy(row => fold[row])];
            if (people.All(held.Contains))
            {
                held.Remove(first);
            }
            else if (people.Distinct().Take(FoldsMin).Count() == FoldsMin)
            {
                held.Add(first);
            }
        }

        return held;
    }
}
