using System.ComponentModel;
using System.Diagnostics;

namespace FedActors.Federation.Code;

/// <summary>Compiles the Python files in a folder without running them.</summary>
internal static class PythonSyntax
{
    private const string Check = """
        import pathlib, sys
        for file in sorted(pathlib.Path(sys.argv[1]).rglob("*.py")):
            try:
                compile(file.read_bytes(), file, "exec")
            except SyntaxError as error:
                print(f"{file.relative_to(sys.argv[1])}, line {error.lineno}: {error.msg}")
                break
        """;

    /// <summary>Returns the first error; null if there is none, or if this machine has no such Python.</summary>
    public static string? FlawIn(string folder, string python)
    {
        try
        {
            using Process process = Process.Start(
                new ProcessStartInfo(python, ["-IS", "-Wignore", "-c", Check, folder]) { RedirectStandardOutput = true })!;
            return process.StandardOutput.ReadLine();
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
