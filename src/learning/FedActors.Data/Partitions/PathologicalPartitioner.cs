namespace FedActors.Data.Partitions;

/// <summary>Gives every site a fixed number of classes, and divides each class evenly among the sites that have it.</summary>
/// <remarks>
/// Q. Li et al., "Federated learning on non-IID data silos: an experimental study", ICDE 2022, section IV (quantity-based label
/// imbalance), with the three class assignments of Flower Datasets. Unlike those implementations, this partitioner assigns
/// every class to some site: an unassigned class replaces a class that several sites have. If there are too few sites to cover
/// all classes, partitioning fails.
/// </remarks>
internal sealed class PathologicalPartitioner(int classesPerCentre = 2, ClassAssignment assignment = ClassAssignment.Random) : IPartitioner
{
    public int[][] Partition(PartitionInput input, int centres, ulong seed)
    {
        IReadOnlyList<int> labels = PartitionSteps.RequireLabels(input, "The pathological partition");
        PartitionSteps.RequireEnough(input, centres, classesPerCentre);
        int[][] members = [.. Enumerable.Range(0, input.Examples).GroupBy(i => labels[i]).OrderBy(group => group.Key).Select(group => group.ToArray())];
        RequireClasses(members.Length, centres);
        int[][] held = Assign(members.Length, centres, PartitionSteps.Stream(seed));
        SeededRandom random = PartitionSteps.Stream(seed, part: 1);
        var partition = new List<int>[centres];
        for (int centre = 0; centre < centres; centre++) { partition[centre] = []; }
        for (int c = 0; c < members.Length; c++)
        {
            int[] holders = [.. Enumerable.Range(0, centres).Where(centre => held[centre].Contains(c))];
            if (holders.Length > members[c].Length)
            {
                throw PartitionSteps.Refusal(
                    $"class {labels[members[c][0]]} has {members[c].Length} examples, too few for the {holders.Length} sites "
                    + "that must share it. Use fewer sites, fewer classes per site, a larger data set, or the deterministic "
                    + "assignment, which spreads classes evenly.");
            }

            random.Shuffle<int>(members[c]);
            int[][] hands = PartitionSteps.Cut(members[c], PartitionSteps.EvenSizes(members[c].Length, holders.Length));
            for (int i = 0; i < holders.Length; i++) { partition[holders[i]].AddRange(hands[i]); }
        }

        return [.. partition.Select(p => p.Order().ToArray())];
    }

    /// <summary>
    /// Returns the classes of every site, int32[sites][classes per site], as indices into the classes that have examples.
    /// </summary>
    private int[][] Assign(int classes, int centres, SeededRandom random)
    {
        int fixedCount = assignment switch { ClassAssignment.Random => 0, ClassAssignment.FirstDeterministic => 1, _ => classesPerCentre };
        var held = new int[centres][];
        for (int centre = 0; centre < centres; centre++)
        {
            int[] own = [.. Enumerable.Range(0, fixedCount).Select(i => (centre + i) % classes)];
            int[] others = [.. Enumerable.Range(0, classes).Except(own)];
            random.Shuffle<int>(others);
            held[centre] = [.. own, .. others.Take(classesPerCentre - fixedCount)];
        }

        int[] times = new int[classes];
        foreach (int c in held.SelectMany(own => own)) { times[c]++; }
        foreach (int orphan in Enumerable.Range(0, classes).Where(c => times[c] == 0).ToArray())
        {
            // RequireClasses guarantees that some class is assigned to two sites, and that at least one of those assignments
            // was random. Replace such an assignment with the unassigned class.
            (int Centre, int Place)[] doubles = [.. Enumerable.Range(0, centres)
                .SelectMany(centre => Enumerable.Range(fixedCount, classesPerCentre - fixedCount).Select(place => (centre, place)))
                .Where(at => times[held[at.centre][at.place]] > 1)];
            (int chosen, int position) = doubles[random.NextInt(doubles.Length)];
            times[held[chosen][position]]--;
            held[chosen][position] = orphan;
            times[orphan]++;
        }

        return held;
    }

    private void RequireClasses(int classes, int centres)
    {
        if (classesPerCentre > classes)
        {
            throw PartitionSteps.Refusal(
                $"{classesPerCentre} classes per site were requested, but the data set has only {classes}. Use at most "
                + $"{classes} classes per site.");
        }

        long reached = assignment == ClassAssignment.Deterministic ? centres - 1L + classesPerCentre : (long)centres * classesPerCentre;
        if (reached < classes)
        {
            throw PartitionSteps.Refusal(
                $"{centres} sites with {classesPerCentre} classes each cover only {reached} of the {classes} classes, so some "
                + "examples would belong to no site. Use more sites, more classes per site, "
                + $"{(assignment == ClassAssignment.Deterministic ? "the random assignment, " : "")}or fewer classes.");
        }
    }
}
