using FedActors.Core.Files;

namespace FedActors.Core.Tests.Files;

public sealed class ResultFilesTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-results-").FullName;

    private string Model => Path.Combine(_directory, "model");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Without_a_commit_nothing_is_left_not_even_a_new_folder()
    {
        using (var files = new ResultFiles())
        {
            files.CreateFolder(Path.Combine(_directory, "new", "report"));
            files.Add(Path.Combine(_directory, "new", "report", "page"), "page");
        }

        Assert.Empty(Directory.GetFileSystemEntries(_directory));
    }

    [Fact]
    public void A_rename_that_fails_takes_back_the_new_files_before_it()
    {
        using (var files = new ResultFiles())
        {
            files.Add(Path.Combine(_directory, "key"), "key");
            files.Add(Model, "model");
            Directory.CreateDirectory(Model);
            Assert.ThrowsAny<SystemException>(files.Commit);
        }

        Assert.Empty(Directory.GetFiles(_directory));
    }

    [Fact]
    public void Two_writers_of_one_file_both_succeed_and_the_last_wins()
    {
        using var slow = new ResultFiles();
        slow.Add(Model, "slow");

        ResultFiles.Write(Model, "quick");
        Assert.Equal("quick", File.ReadAllText(Model));
        slow.Commit();

        Assert.Equal("slow", File.ReadAllText(Model));
    }

    [Fact]
    public void The_next_writer_removes_what_a_killed_one_has_left_and_nothing_else()
    {
        File.WriteAllText($"{Model}.new-abcde012345.tmp", "half");
        File.WriteAllText($"{Model}.new-mine.tmp", "the user's");

        ResultFiles.Write(Model, "whole");

        Assert.Equal([Model, $"{Model}.new-mine.tmp"], Directory.GetFiles(_directory).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_replaced_file_keeps_its_permissions()
    {
        if (!OperatingSystem.IsLinux())
        {
            Assert.Skip("Only Linux tells a file's owners.");
            return;
        }

        const UnixFileMode Shared = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupWrite;
        File.WriteAllText(Model, "old");
        File.SetUnixFileMode(Model, Shared);

        ResultFiles.Write(Model, "new");

        Assert.Equal(Shared, File.GetUnixFileMode(Model));
    }

    [Fact]
    public void A_link_is_replaced_unless_the_caller_follows_it()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need a privilege on Windows.");
        string archived = Path.Combine(_directory, "archived");
        File.CreateSymbolicLink(Model, "archived");

        ResultFiles.Write(ResultFiles.FollowLink(Model), "first");
        ResultFiles.Write(Model, "second");

        Assert.Equal(("first", "second"), (File.ReadAllText(archived), File.ReadAllText(Model)));
    }

    [Fact]
    public void A_device_is_written_to_and_not_replaced()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has /dev/full.");
        File.CreateSymbolicLink(Model, "/dev/full");

        Assert.True(DiskRoom.IsUsedUp(Assert.Throws<IOException>(() => ResultFiles.Write(Model, "text"))));

        Assert.Equal("/dev/full", new FileInfo(Model).LinkTarget);
    }
}
