using System.Reflection;

namespace FedActors.Core.Strategies;

/// <summary>Describes an exception of a user's network, strategy or analysis.</summary>
internal static class UserCodeError
{
    /// <summary>Returns the cause in one line, without a final full stop.</summary>
    public static string Describe(Exception error) => AdviseOnPackage(error)
        ?? $"{Unwrap(error).GetType().Name}: {Unwrap(error).Message.ReplaceLineEndings(" ").Trim().TrimEnd('.')}";

    /// <summary>Returns the fix if the cause is a missing assembly, and otherwise null.</summary>
    public static string? AdviseOnPackage(Exception error)
    {
        // The runtime names the assembly that it could not find by its display name, which has the version.
        if (Unwrap(error) is not FileNotFoundException { FileName: { } file } || file.Split(", Version=") is not [var name, _])
        {
            return null;
        }

        return $"it needs {name}.dll, which is not beside it. `dotnet build` does not copy a library's packages, so use the "
            + "output of `dotnet publish`";
    }

    private static Exception Unwrap(Exception error) =>
        error is TargetInvocationException or TypeInitializationException && error.InnerException is { } inner
            ? Unwrap(inner) : error;
}
