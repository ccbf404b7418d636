using Contracts;
using FedActors.Core;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Receipts;
using FedActors.Core.Rounds;
using FedActors.Storage.Failures;
using FedActors.Storage.Opening;

namespace FedActors.Storage.Tests.Sqlite;

/// <summary>Tests an embedded store on a file system that is out of inodes or read-only (row 38 of tests/FAULTS.md).</summary>
public sealed class SmallDiskTests
{
    private const int FilesMax = 30, Plenty = 1000;

    [Fact]
    public void Start_says_that_the_disk_is_full_whichever_file_finds_no_place_and_succeeds_when_there_is_room()
    {
        int files = 0;
        for (bool isOpen = false; !isOpen; files++)
        {
            using var disk = new SmallDisk(files);
            try
            {
                Open(disk).Dispose();
                isOpen = true;
            }
            catch (StoreException error)
            {
                Assert.True(error.Message.Contains("Free space", StringComparison.Ordinal), $"{files}: {error}");
                disk.MakeRoom(Plenty);
                using FederationStore store = Open(disk);
                new TrainedRun(store, SomeSeeds.A).Commit(2);
            }
        }

        Assert.InRange(files, 5, FilesMax);
    }

    [Fact]
    public void Running_store_without_a_place_for_another_file_keeps_its_lease_and_goes_on_when_there_is_room()
    {
        using var disk = new SmallDisk(Plenty);
        using FederationStore store = Open(disk);
        TrainedRun run = new TrainedRun(store, SomeSeeds.A).Commit(2);
        RoundRecord last = run.Last!;
        byte[] large = new byte[1 << 20];
        Sha256Digest digest = Sha256Digest.Of(large);
        disk.MakeRoom(Directory.GetFileSystemEntries(disk.Store, "*", SearchOption.AllDirectories).Length + 1);

        Assert.Contains("Free space", Assert.Throws<StoreException>(() => store.Blobs.Put(digest, stream => stream.Write(large))).Message, StringComparison.Ordinal);
        Assert.True(store.Lease.Claim(SomeSeeds.Claim(SomeSeeds.A)).IsHeldBy(SomeSeeds.A));
        Assert.Equal(last.Hash, store.LastEntry(Records.Run)?.Hash);

        disk.MakeRoom(Plenty);
        store.Blobs.Put(digest, stream => stream.Write(large));
        run.Commit(1);
    }

    [Fact]
    public void Leader_whose_disk_has_no_room_for_what_waits_to_be_written_stays_leader()
    {
        using var disk = new SmallDisk(Plenty);
        using FederationStore store = Open(disk);
        TrainedRun run = new TrainedRun(store, SomeSeeds.A).Commit(2);
        string filler = disk.Fill();
        SignedReceipt[] receipts = SignedReceipts.Of(run.Last! with
        {
            Accepted = [new AcceptedUpdate(new TaskKey(run.Last!.Round, 1, 0), new ClientId(0), new Incarnation(1), 10, 10, Records.Digest("body"))],
        });
        for (int i = 0; i < 3; i++)
        {
            store.Receipts.Keep(Records.Run, run.Last!.Round, SignedReceipt.RootOf(receipts)!.Value, receipts);
            Assert.Contains("Free space", Assert.Throws<StoreException>(() => run.Commit()).Message, StringComparison.Ordinal);
            Assert.Equal(run.Epoch, store.Lease.Claim(SomeSeeds.Claim(SomeSeeds.A)).Epoch);
        }

        File.Delete(filler);
        run.Commit(1);
        Assert.Equal(receipts, store.Receipts.Find(Records.Run, new RoundNumber(2), SignedReceipt.RootOf(receipts)!.Value));
    }

    [Fact]
    public void Start_on_a_read_only_disk_says_so_and_changes_nothing()
    {
        using var disk = new SmallDisk(Plenty);
        RoundRecord last;
        using (FederationStore store = Open(disk))
        {
            last = new TrainedRun(store, SomeSeeds.A).Commit(2).Last!;
        }

        disk.SetReadOnly(true);
        Assert.Contains("ead-only", Assert.Throws<MalformedInputException>(() => Open(disk)).Message, StringComparison.Ordinal);

        disk.SetReadOnly(false);
        using FederationStore again = Open(disk);
        Assert.Equal(last.Hash, again.LastEntry(Records.Run)?.Hash);
    }

    private static FederationStore Open(SmallDisk disk) => StoreFactory.Open(new StoreAddress.Sqlite(disk.Store));
}
