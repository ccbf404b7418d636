using System.Reflection;
using TorchSharp;
using static TorchSharp.torch;

namespace FedActors.Torch.Networks;

/// <summary>Finds the fields of a user's modules that a fresh module may have otherwise, and that no model file holds.</summary>
internal static class UnsavedFields
{
    private const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public static string[] List(nn.Module root)
    {
        (string Path, nn.Module Module)[] modules = [("", root), .. root.named_modules()];
        HashSet<object> saved = new(ReferenceEqualityComparer.Instance);
        saved.UnionWith(modules.Select(each => each.Module));
        saved.UnionWith(root.state_dict().Values.Concat(root.buffers()));
        return
        [
            .. from each in modules
               from member in ListFields(each.Module.GetType())
               where MayDiffer(member, member.GetValue(each.Module), saved)
               select $"{each.Path}.{NameOf(member)}".TrimStart('.'),
        ];
    }

    private static IEnumerable<FieldInfo> ListFields(Type type) =>
        type.Assembly == typeof(torch).Assembly ? [] : type.GetFields(Own).Concat(ListFields(type.BaseType!));

    private static bool MayDiffer(FieldInfo member, object? value, HashSet<object> saved) => value switch
    {
        nn.Module or Tensor => !saved.Contains(value),
        Delegate or NetworkContext => false,
        null or ValueType or string => !member.IsInitOnly,
        _ => true,
    };

    /// <summary>The compiler's fields for properties and constructor parameters have that name in angle brackets.</summary>
    private static string NameOf(FieldInfo member) => member.Name.TrimStart('<').Split('>')[0];
}
