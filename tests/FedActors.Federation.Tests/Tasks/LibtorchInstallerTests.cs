using System.IO.Compression;
using System.Security.Cryptography;
using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Federation.Programs;
using FedActors.Learning.Processes;

namespace FedActors.Federation.Tests.Tasks;

/// <summary>Installs from folders of small packages that are laid out like the official ones.</summary>
public sealed class LibtorchInstallerTests : IDisposable
{
    private const string Native = "runtimes/win-x64/native";

    private static readonly LibtorchPackages Cpu = new("win-x64", TrainingDevice.Cpu), Cuda = new("win-x64", TrainingDevice.Cuda);

    private readonly string _folder = Directory.CreateTempSubdirectory("fedactors-packages-").FullName;

    public LibtorchInstallerTests()
    {
        Write(Cpu.Wrapper, [], ($"{Native}/LibTorchSharp.dll", "wrapper"), ("runtimes/linux-x64/native/other.so", "other"));
        Write(Cpu.Library, [], ($"{Native}/torch_cpu.dll", "cpu"));
        Write(Cuda.Library, [Part("fragment2").Id, Part("primary").Id, Part("fragment1").Id]);
        Write(Part("primary"), [], ($"{Native}/torch_cuda.dll", "a"),
            ($"{Native}/torch_cuda.dll.sha", Convert.ToHexStringLower(SHA256.HashData("abc"u8))));
        WriteFragment(1, "b");
        WriteFragment(2, "c");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <summary>The pairs come from <c>llvm-objdump --macho --dylibs-used</c> on libtorch 2.10.0.</summary>
    [Theory]
    [InlineData("torch_cpu", "omp")]
    [InlineData("torch_cpu", "c10")]
    [InlineData("torch", "torch_cpu")]
    public void On_macOS_a_library_is_loaded_after_its_dependencies(string library, string dependency) =>
        Assert.Contains(dependency, LibtorchFolders.LoadOrder("osx-arm64").TakeWhile(name => name != library));

    [Fact]
    public void A_split_library_is_joined_and_another_device_replaces_it()
    {
        Install(Cuda);
        Assert.Equal(["abc", "wrapper"], Installed());

        Install(Cpu);
        Assert.Equal(["cpu", "wrapper"], Installed());
    }

    [Theory]
    [InlineData("is missing")]
    [InlineData("is damaged")]
    [InlineData("do not match")]
    public void A_bad_package_is_refused_and_the_earlier_installation_stays(string reason)
    {
        Install(Cpu);
        string file = Path.Combine(_folder, Part("fragment2").File);
        File.Delete(file);
        if (reason == "is damaged")
        {
            File.WriteAllText(file, "half a download");
        }
        else if (reason == "do not match")
        {
            WriteFragment(2, "x");
        }

        Assert.Contains(reason, Assert.Throws<MalformedInputException>(() => Install(Cuda)).Message);
        Assert.Equal(["cpu", "wrapper"], Installed());
    }

    [Fact]
    public void No_changed_byte_or_cut_in_a_package_leaves_damage_that_a_sound_copy_does_not_repair()
    {
        string file = Path.Combine(_folder, Cpu.Library.File);
        byte[] sound = File.ReadAllBytes(file);
        for (int at = 0; at < sound.Length; at += 3)
        {
            foreach (byte[] damaged in (byte[][])[sound[..at], [.. sound[..at], (byte)(sound[at] ^ 1), .. sound[(at + 1)..]]])
            {
                File.WriteAllBytes(file, damaged);
                Exception? error = Record.Exception(() => Install(Cpu));
                Assert.True(error is null or MalformedInputException, $"byte {at}: {error}");
                File.WriteAllBytes(file, sound);
                Install(Cpu);
                Assert.Equal(["cpu", "wrapper"], Installed());
            }
        }
    }

    [Fact]
    public void A_library_that_does_not_match_its_checksum_is_not_installed()
    {
        string file = Path.Combine(_folder, Cpu.Wrapper.File);
        byte[] bytes = File.ReadAllBytes(file);
        bytes[bytes.AsSpan().IndexOf("wrapper"u8)] ^= 1;
        File.WriteAllBytes(file, bytes);

        Assert.Contains("does not match its checksum", Assert.Throws<MalformedInputException>(() => Install(Cpu)).Message);
        Assert.False(Directory.Exists($"{_folder}/home/{Native}"));
    }

    [Fact]
    public void Repeating_the_installation_repairs_a_damaged_library_and_leaves_a_sound_one_alone()
    {
        string library = $"{_folder}/home/{Native}/torch_cpu.dll";
        Install(Cpu);
        File.SetLastWriteTimeUtc(library, DateTime.UnixEpoch);
        Install(Cpu);
        Assert.Equal(DateTime.UnixEpoch, File.GetLastWriteTimeUtc(library));

        File.WriteAllText(library, "cpx");
        Install(Cpu);
        Assert.Equal(["cpu", "wrapper"], Installed());
    }

    [Fact]
    public void The_installed_device_is_known_also_from_the_packages_of_an_earlier_release()
    {
        TrainingDevice FindDevice() => LibtorchInstaller.FindInstalledDevice($"{_folder}/home", "win-x64");
        Assert.Equal(TrainingDevice.Cpu, FindDevice());

        Install(Cuda);
        string record = $"{_folder}/home/{Native}/libtorch-packages.txt";
        File.WriteAllText(record, File.ReadAllText(record).Replace(Cuda.Library.Id, "libtorch-cuda-12.1-win-x64"));
        Assert.Equal(TrainingDevice.Cuda, FindDevice());

        Install(Cpu);
        Assert.Equal(TrainingDevice.Cpu, FindDevice());
    }

    [Fact]
    public void On_Linux_the_compiler_of_kernels_gets_its_library_under_the_versioned_name()
    {
        var linux = new LibtorchPackages("linux-x64", TrainingDevice.Cuda);
        Write(linux.Library, [], ("runtimes/linux-x64/native/libnvrtc-builtins.so", "builtins"));

        Install(linux);

        Assert.Equal("builtins", File.ReadAllText(
            Path.Combine(LibtorchFolders.LibrariesIn($"{_folder}/home", "linux-x64"), "libnvrtc-builtins.so.12.8")));
    }

    [Fact]
    public void A_platform_without_packages_is_told_the_alternative() =>
        Assert.Contains("not on linux-arm64. Use model.kind = python",
        Assert.Throws<LibtorchUnavailableException>(() => new LibtorchPackages("linux-arm64", TrainingDevice.Cpu)).Message);

    private static LibtorchPackages.Package Part(string name) => Cuda.Library with { Id = $"{Cuda.Library.Id}-part1-{name}" };

    private void Install(LibtorchPackages packages) => LibtorchInstaller.Install(packages, _folder, $"{_folder}/home", _ => { });

    private string[] Installed() => [.. Directory.GetFiles($"{_folder}/home/{Native}")
        .Where(file => Path.GetExtension(file) is not (".txt" or ".sha")).Select(File.ReadAllText).Order()];

    private void WriteFragment(int number, string text) =>
        Write(Part($"fragment{number}"), [], ($"fragments/win-x64/native/torch_cuda.dll.fragment{number}", text));

    private void Write(LibtorchPackages.Package package, string[] needs, params (string Name, string Text)[] files)
    {
        using ZipArchive archive = ZipFile.Open(Path.Combine(_folder, package.File), ZipArchiveMode.Create);
        string manifest = $"<package>{string.Concat(needs.Select(id => $"<dependency id='{id}' />"))}</package>";
        foreach ((string name, string text) in files.Append(($"{package.Id}.nuspec", manifest)))
        {
            CompressionLevel level = text == "wrapper" ? CompressionLevel.NoCompression : CompressionLevel.Optimal;
            using var writer = new StreamWriter(archive.CreateEntry(name, level).Open());
            writer.Write(text);
        }
    }
}
