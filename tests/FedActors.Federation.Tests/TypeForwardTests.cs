namespace FedActors.Federation.Tests;

/// <summary>
/// Programs compiled against an earlier release look for each type by its assembly and full name in that release.
/// </summary>
public sealed class TypeForwardTests
{
    [Theory]
    [InlineData("FedActors.Learning.Datasets.ExampleSet, FedActors.Learning", "FedActors.Data")]
    [InlineData("FedActors.Learning.Datasets.PictureShape, FedActors.Learning", "FedActors.Data")]
    [InlineData("FedActors.Learning.Partitions.ClassAssignment, FedActors.Learning", "FedActors.Data")]
    [InlineData("FedActors.Learning.Partitions.IPartitioner, FedActors.Learning", "FedActors.Data")]
    [InlineData("FedActors.Learning.Partitions.PartitionInput, FedActors.Learning", "FedActors.Data")]
    [InlineData("FedActors.Learning.Tables.ColumnKind, FedActors.Learning", "FedActors.Data")]
    [InlineData("FedActors.Federation.Configuration.ExportOptions, FedActors.Federation", "FedActors.Configuration")]
    public void A_public_type_that_moved_is_found_through_its_former_assembly(string releasedName, string assembly)
    {
        Type type = Type.GetType(releasedName, throwOnError: true)!;

        Assert.True(type.IsPublic);
        Assert.Equal(assembly, type.Assembly.GetName().Name);
    }
}
