using System.Buffers;
using Contracts;
using FedActors.Network.Server;

namespace FedActors.Network.Tests.Server;

public sealed class FilePlaceTests
{
    [Fact]
    public void A_removed_upload_cannot_write_into_its_successors_file()
    {
        using var directory = new TemporaryDirectory();
        var removed = FilePlace.Create(directory["update"], directory["whole"]);
        removed.Remove(isRead: false);
        var successor = FilePlace.Create(directory["update"], directory["whole"]);
        successor.Write(new ReadOnlySequence<byte>([1, 2]), position: 0);
        successor.Rest();

        Assert.ThrowsAny<IOException>(() => removed.Write(new ReadOnlySequence<byte>([9, 9]), position: 0));
        Assert.Equal([1, 2], File.ReadAllBytes(directory["update"]));
    }
}
