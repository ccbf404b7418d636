using System.Collections;

namespace Shared;

/// <summary>What a process was started with. It is sent without JSON, which would take a new process long to load.</summary>
/// <param name="Variables">The environment, as NAME=VALUE.</param>
/// <param name="HasOneStream">Whether output and errors go to the same place, so that their order matters.</param>
internal sealed record ProgramCall(string Program, string[] Arguments, string Directory, string[] Variables, bool HasOneStream)
{
    public bool IsCommand => Path.GetFileName(Program) == "FedActors.Cli.dll";

    /// <summary>Whether the program stops when its standard input closes.</summary>
    public bool EndsWithParent => Arguments.Contains("--local-sites") || Arguments.Contains("--with-parent");

    public static ProgramCall DescribeThisProcess()
    {
        string[] words = Environment.GetCommandLineArgs();
        List<string> variables = [];
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
        {
            variables.Add($"{variable.Key}={variable.Value}");
        }

        bool hasOneStream = OperatingSystem.IsLinux()
            && new FileInfo("/proc/self/fd/1").LinkTarget == new FileInfo("/proc/self/fd/2").LinkTarget;
        return new(words[0], words[1..], Environment.CurrentDirectory, [.. variables], hasOneStream);
    }

    public static ProgramCall Read(BinaryReader reader) =>
        new(reader.ReadString(), ReadList(reader), reader.ReadString(), ReadList(reader), reader.ReadBoolean());

    public void Write(BinaryWriter writer)
    {
        writer.Write(Program);
        WriteList(writer, Arguments);
        writer.Write(Directory);
        WriteList(writer, Variables);
        writer.Write(HasOneStream);
    }

    /// <summary>Gives this process the call's directory and environment.</summary>
    public void ApplyToThisProcess()
    {
        Environment.CurrentDirectory = Directory;
        foreach (string name in Environment.GetEnvironmentVariables().Keys)
        {
            Environment.SetEnvironmentVariable(name, null);
        }

        foreach (string[] variable in Variables.Select(text => text.Split('=', 2)))
        {
            Environment.SetEnvironmentVariable(variable[0], variable[1]);
        }
    }

    private static string[] ReadList(BinaryReader reader) => reader.ReadString().Split('\0')[1..];

    private static void WriteList(BinaryWriter writer, string[] list) => writer.Write(string.Join('\0', ["", .. list]));
}
