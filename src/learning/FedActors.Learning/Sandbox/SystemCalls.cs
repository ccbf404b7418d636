namespace FedActors.Learning.Sandbox;

/// <summary>The numbers of Linux's system calls, as NAME:X64:ARM64. Arm64 lacks some of the older calls.</summary>
internal static class SystemCalls
{
    // These calls affect only the caller, its children and its open files, or Landlock checks them.
    private const string HarmlessTable = """
        read:0:63 write:1:64 close:3:57 stat:4: fstat:5:80 lstat:6: newfstatat:262:79 statx:332:291 statfs:137:43 fstatfs:138:44
        poll:7: ppoll:271:73 select:23: pselect6:270:72 lseek:8:62 pread64:17:67 pwrite64:18:68 readv:19:65 writev:20:66
        preadv:295:69 pwritev:296:70 preadv2:327:286 pwritev2:328:287 sendfile:40:71 copy_file_range:326:285 access:21:
        faccessat:269:48 faccessat2:439:439 pipe:22: pipe2:293:59 dup:32:23 dup2:33: dup3:292:24 flock:73:32 fsync:74:82
        fdatasync:75:83 ftruncate:77:46 fadvise64:221:223 readahead:187:213 getdents:78: getdents64:217:61 getcwd:79:17
        chdir:80:49 fchdir:81:50 creat:85: rename:82: renameat:264:38 renameat2:316:276 mkdir:83: mkdirat:258:34 rmdir:84:
        symlink:88: symlinkat:266:36 mknod:133: mknodat:259:33 readlink:89: readlinkat:267:78 umask:95:166 mmap:9:222
        mprotect:10:226 munmap:11:215 brk:12:214 mremap:25:216 msync:26:227 mincore:27:232 madvise:28:233 mlock:149:228
        munlock:150:229 mbind:237:235 get_mempolicy:239:236 set_mempolicy:238:237 membarrier:324:283 memfd_create:319:279
        rt_sigaction:13:134 rt_sigprocmask:14:135 rt_sigreturn:15:139 rt_sigpending:127:136 rt_sigtimedwait:128:137
        rt_sigsuspend:130:133 sigaltstack:131:132 signalfd4:289:74 restart_syscall:219:128 pause:34: nanosleep:35:101
        clock_nanosleep:230:115 clock_gettime:228:113 clock_getres:229:114 gettimeofday:96:169 time:201: times:100:153 alarm:37:
        getitimer:36:102 setitimer:38:103 timer_create:222:107 timer_settime:223:110 timer_gettime:224:108 timer_delete:226:111
        timerfd_create:283:85 timerfd_settime:286:86 timerfd_gettime:287:87 eventfd:284: eventfd2:290:19 epoll_create:213:
        epoll_create1:291:20 epoll_ctl:233:21 epoll_wait:232: epoll_pwait:281:22 epoll_pwait2:441:441 bind:49:200 listen:50:201
        accept:43:202 accept4:288:242 sendto:44:206 recvfrom:45:207 sendmsg:46:211 recvmsg:47:212 shutdown:48:210
        getsockname:51:204 getpeername:52:205 setsockopt:54:208 getsockopt:55:209 fork:57: vfork:58: execve:59:221 exit:60:93
        exit_group:231:94 wait4:61:260 waitid:247:95 futex:202:98 set_tid_address:218:96 set_robust_list:273:99 rseq:334:293
        arch_prctl:158: getpid:39:172 gettid:186:178 getppid:110:173 getpgrp:111: getpgid:121:155 getsid:124:156 getuid:102:174
        geteuid:107:175 getgid:104:176 getegid:108:177 getgroups:115:158 getresuid:118:148 getresgid:120:150 capget:125:90
        getrlimit:97:163 setrlimit:160:164 getrusage:98:165 getpriority:140:141 sysinfo:99:179 uname:63:160 getcpu:309:168
        getrandom:318:278 sched_yield:24:124 sched_getaffinity:204:123 sched_getparam:143:121 sched_getscheduler:145:120
        sched_get_priority_max:146:125 sched_get_priority_min:147:126
        """;

    private const string OtherTable = """
        open:2: openat:257:56 link:86: linkat:265:37 unlink:87: unlinkat:263:35 truncate:76:45 fallocate:285:47 chmod:90:
        fchmod:91:52 fchmodat:268:53 utimensat:280:88 chown:92: fchown:93:55 lchown:94: fchownat:260:54 getxattr:191:8
        lgetxattr:192:9 fgetxattr:193:10 listxattr:194:11 llistxattr:195:12 flistxattr:196:13 ioctl:16:29 fcntl:72:25
        close_range:436:436 socket:41:198 socketpair:53:199 connect:42:203 clone:56:220 setsid:112:157 setpgid:109:154
        prctl:157:167 kill:62:129 tkill:200:130 tgkill:234:131 prlimit64:302:261 setpriority:141:140 sched_setaffinity:203:122
        sched_setscheduler:144:119 sched_setparam:142:118 capset:126:91 seccomp:317:277 landlock_create_ruleset:444:444
        landlock_add_rule:445:445 landlock_restrict_self:446:446
        """;

    public static bool IsArm => RuntimeInformation.ProcessArchitecture == Architecture.Arm64;

    public static bool AreKnown =>
        OperatingSystem.IsLinux() && (IsArm || RuntimeInformation.ProcessArchitecture == Architecture.X64);

    public static IEnumerable<string> Harmless => Parse(HarmlessTable).Keys;

    public static IReadOnlyDictionary<string, int> Numbers { get; } = Parse($"{HarmlessTable} {OtherTable}");

    public static IReadOnlyDictionary<int, string> Names { get; } = Numbers.ToDictionary(call => call.Value, call => call.Key);

    private static Dictionary<string, int> Parse(string table) =>
        table.Split([' ', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(entry => entry.Split(':'))
            .Where(parts => parts[IsArm ? 2 : 1] != "")
                .ToDictionary(parts => parts[0], parts => int.Parse(parts[IsArm ? 2 : 1], CultureInfo.InvariantCulture));
}
