using System.Reflection;

namespace FedActors.Core;

/// <summary>
/// Lets a released member of a kernel type call its implementation in an assembly that the kernel cannot reference. Only
/// adapters for users' programs use this class.
/// </summary>
internal static class LateBound
{
    public const string Masks = "FedActors.Core.SecureAggregation.MaskPlanning, FedActors.Security";
    public const string Paillier = "FedActors.Core.SecureAggregation.PaillierEncryption, FedActors.Security";
    public const string Privacy = "FedActors.Core.Privacy.PrivacyPlanning, FedActors.Security";
    public const string Clients = "FedActors.Core.Clients.ClientAdapters, FedActors.Core";

    /// <summary>Calls the type's static method that has the same name as the caller.</summary>
    public static T Call<T>(string type, object?[] arguments, [CallerMemberName] string method = "") =>
        (T)Type.GetType(type, throwOnError: true)!
            .GetMethod(method, BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)!
            .Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)!;
}
