namespace FedActors.Data.Partitions;

/// <summary>Gives every centre examples of exactly so many classes, and divides each class evenly among those who have it.</summary>
/// <remarks>
/// Q. Li et al., "Federated learning on non-IID data silos: an experimental study", ICDE 2022, section IV: quantity-based label imbalance, with
/// the three ways of Flower Datasets to assign classes. Deviation: no class is left without a centre. Where a draw leaves one out, it takes the place of a
/// class that several centres have; where the numbers leave one out, the partition is refused.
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
                throw PartitionSteps.Refusal($"class {labels[members[c][0]]} has {members[c].Length} examples, and {holders.Length} centres are to have some of them. " +
                    "Use fewer centres, fewer classes per centre, a larger set, or the deterministic assignment, which spreads classes evenly.");
            }

            random.Shuffle<int>(members[c]);
            int[][] hands = PartitionSteps.Cut(members[c], PartitionSteps.EvenSizes(members[c].Length, holders.Length));
            for (int i = 0; i < holders.Length; i++) { partition[holders[i]].AddRange(hands[i]); }
        }

        return [.. partition.Select(p => p.Order().ToArray())];
    }

    /// <summary>The classes of every centre, int32[centres][classes per centre], numbered among those that have examples.</summary>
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
            // Some class is held twice, and one of the two places was drawn: the numbers have been checked.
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
            throw PartitionSteps.Refusal($"{classesPerCentre} classes per centre are asked for; the set has {classes}. Use {classes} or fewer.");
        }

        long reached = assignment == ClassAssignment.Deterministic ? centres - 1L + classesPerCentre : (long)centres * classesPerCentre;
        if (reached < classes)
        {
            throw PartitionSteps.Refusal($"{centres} centres with {classesPerCentre} classes each have {reached} of the {classes} classes between them, and nobody " +
                $"would have the others' examples. Use more centres, more classes per centre, {(assignment == ClassAssignment.Deterministic ? "the random assignment, " : "")}or fewer classes.");
        }
    }
}
