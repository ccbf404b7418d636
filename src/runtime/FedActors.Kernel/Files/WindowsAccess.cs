using System.Runtime.Versioning;
using System.Security.AccessControl;
using System.Security.Principal;

namespace FedActors.Core.Files;

/// <summary>
/// The access lists that stand in for the modes 600 and 700 on Windows. They inherit nothing, because a folder such as C:\kits
/// is readable by all local users. As with root, the system and the machine's admin group keep their access.
/// </summary>
[SupportedOSPlatform("windows")]
internal static class WindowsAccess
{
    private static readonly WellKnownSidType[] AllUsers =
        [WellKnownSidType.WorldSid, WellKnownSidType.BuiltinUsersSid, WellKnownSidType.AuthenticatedUserSid];

    /// <summary>Creates a file that no other user can open, even briefly.</summary>
    public static FileStream CreatePrivateFile(string path) => new FileInfo(path).Create(
        FileMode.CreateNew, FileSystemRights.Write | FileSystemRights.Synchronize, FileShare.None, bufferSize: 1,
        FileOptions.None, Restrict(new FileSecurity(), InheritanceFlags.None));

    public static void RestrictFolder(string path) => new DirectoryInfo(path).SetAccessControl(
        Restrict(new DirectorySecurity(), InheritanceFlags.ContainerInherit | InheritanceFlags.ObjectInherit));

    /// <summary>Returns the step that gives a new file the access list of the file that it will replace.</summary>
    public static Action<FileStream> PrepareCopy(string replaced)
    {
        byte[] list = new FileInfo(replaced).GetAccessControl(AccessControlSections.Access).GetSecurityDescriptorBinaryForm();
        return file =>
        {
            var security = new FileSecurity();
            security.SetSecurityDescriptorBinaryForm(list, AccessControlSections.Access);
            new FileInfo(file.Name).SetAccessControl(security);
        };
    }

    public static bool IsOpenToAllUsers(string file) => new FileInfo(file).GetAccessControl(AccessControlSections.Access)
        .GetAccessRules(includeExplicit: true, includeInherited: true, typeof(SecurityIdentifier)).Cast<FileSystemAccessRule>()
        .Where(rule => rule.AccessControlType == AccessControlType.Allow)
        .Where(rule => (rule.FileSystemRights & (FileSystemRights.ReadData | FileSystemRights.WriteData)) != 0)
        .Any(rule => AllUsers.Any(((SecurityIdentifier)rule.IdentityReference).IsWellKnown));

    private static TSecurity Restrict<TSecurity>(TSecurity security, InheritanceFlags inheritance)
        where TSecurity : FileSystemSecurity
    {
        using var user = WindowsIdentity.GetCurrent();
        SecurityIdentifier[] allowed =
            [user.User!, new(WellKnownSidType.LocalSystemSid, null), new(WellKnownSidType.BuiltinAdministratorsSid, null)];
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        foreach (SecurityIdentifier account in allowed)
        {
            security.AddAccessRule(new FileSystemAccessRule(
                account, FileSystemRights.FullControl, inheritance, PropagationFlags.None, AccessControlType.Allow));
        }

        return security;
    }
}
