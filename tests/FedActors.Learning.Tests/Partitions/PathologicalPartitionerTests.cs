using FedActors.Core;
using FedActors.Data.Partitions;
using FedActors.Learning.Partitions;

namespace FedActors.Learning.Tests.Partitions;

public sealed class PathologicalPartitionerTests : PartitionerContract
{
    private protected override IPartitioner Create() => new PathologicalPartitioner(Classes);

    public static IEnumerable<ITheoryDataRow> Shapes => new TheoryData<ClassAssignment, int, int, int>
    {
        // Sites, classes per site, classes. These are the Flower Datasets test cases that cover all classes, and larger cases.
        { ClassAssignment.Random, 3, 1, 3 },
        { ClassAssignment.Random, 5, 2, 5 },
        { ClassAssignment.Random, 5, 2, 10 },
        { ClassAssignment.Random, 4, 3, 6 },
        { ClassAssignment.Random, 50, 2, 10 },
        { ClassAssignment.FirstDeterministic, 10, 2, 10 },
        { ClassAssignment.FirstDeterministic, 6, 3, 10 },
        { ClassAssignment.Deterministic, 10, 2, 10 },
        { ClassAssignment.Deterministic, 7, 4, 10 },
    };

    [Theory]
    [MemberData(nameof(Shapes))]
    internal void Every_centre_has_exactly_so_many_classes_and_every_class_a_centre(ClassAssignment assignment, int centres, int perCentre, int classes)
    {
        int[] labels = [.. Enumerable.Range(0, 1200).Select(i => i % classes)];
        for (ulong seed = 0; seed < 20; seed++)
        {
            int[][] partition = new PathologicalPartitioner(perCentre, assignment).Partition(PartitionInput.Labelled(labels, classes), centres, seed);
            int[][] held = [.. partition.Select(own => own.Select(i => labels[i]).Distinct().Order().ToArray())];

            Assert.All(held, own => Assert.Equal(perCentre, own.Length));
            Assert.Equal(Enumerable.Range(0, 1200), partition.SelectMany(own => own).Order());
            if (assignment != ClassAssignment.Random)
            {
                int named = assignment == ClassAssignment.Deterministic ? perCentre : 1;
                Assert.All(held.Index(), own => Assert.Empty(Enumerable.Range(0, named).Select(i => (own.Index + i) % classes).Except(own.Item)));
            }
        }
    }

    [Fact]
    public void Class_is_divided_evenly_among_those_who_have_it()
    {
        int[] labels = [.. Enumerable.Range(0, 100).Select(i => i % 2)];
        int[][] partition = new PathologicalPartitioner(1, ClassAssignment.Deterministic).Partition(PartitionInput.Labelled(labels, 2), 5, 1);

        // Three sites share the 50 examples of class 0, and two sites share those of class 1.
        Assert.Equal([17, 25, 17, 25, 16], partition.Select(own => own.Length));
    }

    [Theory]
    [InlineData(ClassAssignment.Random, 4, 2, "4 sites with 2 classes each cover only 8 of the 10 classes")]
    [InlineData(ClassAssignment.Deterministic, 4, 6, "4 sites with 6 classes each cover only 9 of the 10 classes")]
    [InlineData(ClassAssignment.Random, 4, 11, "11 classes per site were requested, but the data set has only 10")]
    internal void Numbers_that_leave_classes_out_are_refused(ClassAssignment assignment, int centres, int perCentre, string words) =>
        Assert.Contains(words, Assert.Throws<MalformedInputException>(() => new PathologicalPartitioner(perCentre, assignment).Partition(Sample(1000), centres, 1)).Message);

    [Fact]
    public void Class_with_fewer_examples_than_centres_is_refused_by_its_label()
    {
        // Flower Datasets also rejects this: ten sites need all three classes, but two classes have only five examples.
        int[] labels = [.. Enumerable.Range(0, 10).Select(i => i % 2), .. Enumerable.Repeat(2, 20)];
        var refusal = Assert.Throws<MalformedInputException>(() => new PathologicalPartitioner(3).Partition(PartitionInput.Labelled(labels, 3), 10, 1));

        Assert.Contains("class 0 has 5 examples, too few for the 10 sites that must share it", refusal.Message);
    }
}
