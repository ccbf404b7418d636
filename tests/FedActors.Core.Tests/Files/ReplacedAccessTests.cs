using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using FedActors.Core.Files;

namespace FedActors.Core.Tests.Files;

[SupportedOSPlatform("linux")]
public sealed class ReplacedAccessTests : IDisposable
{
    private const string Own = "system.posix_acl_access", Inherited = "system.posix_acl_default";

    // The owner reads and writes, and user 65534 reads. The group and others have no access.
    private static readonly byte[] ServiceReads = Convert.FromHexString(
        "02000000" + "01000600FFFFFFFF" + "02000400FEFF0000" + "04000000FFFFFFFF" + "10000400FFFFFFFF" + "20000000FFFFFFFF");

    private readonly string _directory;

    public ReplacedAccessTests()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux has these access lists.");
        _directory = Directory.CreateTempSubdirectory("fedactors-access-").FullName;
        File.WriteAllText(Place, "old");
    }

    private string Place => Path.Combine(_directory, "file");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_result_a_state_file_and_a_key_keep_their_access_list()
    {
        SetList(Place, Own);

        ResultFiles.Write(Place, "result");
        DurableFile.Replace(Place, "state");
        DurableFile.Replace(Place, file => file.Write("key"u8), Mode("600"));

        Assert.Equal("key", File.ReadAllText(Place));
        Assert.Equal(ServiceReads, ReadList());
    }

    [Fact]
    public void A_replaced_file_inherits_no_readers_from_its_folder()
    {
        File.SetUnixFileMode(Place, Mode("640"));
        SetList(_directory, Inherited);

        ResultFiles.Write(Place, "new");

        Assert.Empty(ReadList());
        Assert.Equal(Mode("640"), File.GetUnixFileMode(Place));
    }

    [Theory]
    [InlineData("640", "644", "640")]
    [InlineData("640", "600", "640")]
    [InlineData("644", "600", "600")]
    public void A_stated_mode_replaces_only_that_of_an_exposed_secret(string old, string stated, string expected)
    {
        File.SetUnixFileMode(Place, Mode(old));

        DurableFile.Replace(Place, file => file.WriteByte(1), Mode(stated));

        Assert.Equal(Mode(expected), File.GetUnixFileMode(Place));
    }

    [Theory]
    [InlineData("600", false, true, false)]
    [InlineData("640", false, true, false)]
    [InlineData("660", false, true, true)]
    [InlineData("660", false, false, false)]
    [InlineData("644", false, false, true)]
    [InlineData("640", true, false, false)]
    [InlineData("600", true, false, true)]
    public void Another_owner_or_group_must_not_change_who_can_read(string mode, bool keepsOwner, bool keepsGroup, bool isSame) =>
        Assert.Equal(isSame, ReplacedAccess.IsEquivalent(Mode(mode), hasList: false, keepsOwner, keepsGroup));

    private static UnixFileMode Mode(string octal) => (UnixFileMode)Convert.ToInt32(octal, 8);

    private static byte[] Text(string text) => System.Text.Encoding.UTF8.GetBytes($"{text}\0");

    private static void SetList(string path, string name) => Assert.SkipWhen(
        setxattr(Text(path), Text(name), ServiceReads, ServiceReads.Length, 0) != 0, "This file system has no access lists.");

    [DllImport("libc")]
    private static extern int setxattr(byte[] path, byte[] name, byte[] value, nint size, int flags);

    [DllImport("libc")]
    private static extern nint getxattr(byte[] path, byte[] name, [Out] byte[] value, nint size);

    private byte[] ReadList()
    {
        var list = new byte[256];
        return list[..(int)Math.Max(0, getxattr(Text(Place), Text(Own), list, list.Length))];
    }
}
